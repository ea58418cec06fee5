namespace Coordination.Ctl.CommandLine;

/// <summary>
/// Reads arguments by the rules of etcdctl: flags anywhere before <c>--</c>, <c>--flag=value</c> or <c>--flag value</c>, and switches that
/// take a value only after an equals sign.
/// </summary>
internal static class ArgumentParser
{
    /// <summary>Finds the command, and returns the arguments without its name.</summary>
    public static (IReadOnlyList<Command> Path, List<string> Others) FindCommand(
        Command root, IReadOnlyList<string> arguments, IReadOnlyList<Flag> globals)
    {
        List<Command> path = [root];
        List<string> rest = [.. arguments];
        for (var index = 0; index < rest.Count && rest[index] != "--"; index++)
        {
            var argument = rest[index];
            if (argument.Length > 1 && argument[0] == '-')
            {
                index += TakesNext(argument, [.. path[^1].Flags, .. globals]) ? 1 : 0;
            }
            else if (path[^1].Find(argument) is { } command)
            {
                path.Add(command);
                rest.RemoveAt(index--);
            }
            else
            {
                break;
            }
        }

        return (path, rest);
    }

    /// <summary>Returns the first argument that is neither a flag nor its value; null if there is none.</summary>
    public static string? FindFirstWord(IReadOnlyList<string> arguments, IReadOnlyList<Flag> flags)
    {
        var index = 0;
        while (index < arguments.Count && arguments[index] is ['-', _, ..] flag)
        {
            index += TakesNext(flag, flags) ? 2 : 1;
        }

        return arguments.ElementAtOrDefault(index);
    }

    /// <summary>Reads the flags and arguments of a command.</summary>
    /// <exception cref="CommandException">A flag is unknown or invalid.</exception>
    public static ParsedArguments Parse(IReadOnlyList<string> arguments, IReadOnlyList<Flag> flags)
    {
        List<string> others = [];
        Dictionary<string, string> values = new(StringComparer.Ordinal);
        for (var index = 0; index < arguments.Count; index++)
        {
            var argument = arguments[index];
            if (argument == "--")
            {
                var dash = others.Count;
                others.AddRange(arguments.Skip(index + 1));
                return new ParsedArguments(others, dash, values, flags);
            }

            if (argument.Length < 2 || argument[0] != '-')
            {
                others.Add(argument);
            }
            else if (argument[1] == '-')
            {
                ReadLong(argument, arguments, ref index, flags, values);
            }
            else
            {
                ReadShort(argument, arguments, ref index, flags, values);
            }
        }

        return new ParsedArguments(others, -1, values, flags);
    }

    private static void ReadLong(
        string argument, IReadOnlyList<string> arguments, ref int index, IReadOnlyList<Flag> flags, Dictionary<string, string> values)
    {
        var parts = argument[2..].Split('=', 2);
        var flag = flags.FirstOrDefault(known => known.Name == parts[0]) ?? throw Unknown(parts[0], flags);
        var value = parts.Length == 2 ? parts[1]
            : flag.Kind == FlagKind.Switch ? "true"
            : ++index < arguments.Count ? arguments[index]
            : throw Invalid($"flag needs an argument: --{flag.Name}");
        Set(flag, value, $"--{flag.Name}", values);
    }

    private static void ReadShort(
        string argument, IReadOnlyList<string> arguments, ref int index, IReadOnlyList<Flag> flags, Dictionary<string, string> values)
    {
        for (var at = 1; at < argument.Length; at++)
        {
            var letter = argument[at];
            var flag = flags.FirstOrDefault(known => known.Short == letter)
                ?? throw Invalid($"unknown shorthand flag: '{letter}' in {argument}");
            var rest = argument[(at + 1)..];
            if (flag.Kind == FlagKind.Switch && !rest.StartsWith('='))
            {
                values[flag.Name] = "true";
                continue;
            }

            var value = rest.Length > 0 ? rest.TrimStart('=')
                : ++index < arguments.Count ? arguments[index]
                : throw Invalid($"flag needs an argument: '{letter}' in {argument}");
            Set(flag, value, $"-{letter}, --{flag.Name}", values);
            return;
        }
    }

    private static void Set(Flag flag, string value, string shown, Dictionary<string, string> values)
    {
        if (flag.FindError(value) is { } error)
        {
            throw Invalid($"invalid argument {GoText.Quote(value)} for \"{shown}\" flag: {error}");
        }

        values[flag.Name] = value;
    }

    private static bool TakesNext(string argument, IEnumerable<Flag> flags)
    {
        var flag = argument[1] == '-'
            ? flags.FirstOrDefault(known => known.Name == argument[2..])
            : flags.FirstOrDefault(known => argument.Length == 2 && known.Short == argument[1]);
        return flag is { Kind: not FlagKind.Switch };
    }

    private static CommandException Unknown(string name, IEnumerable<Flag> flags) =>
        Spelling.FindClosest(name, flags.Select(static flag => flag.Name)) is { } meant
            ? Invalid($"unknown flag: --{name}\nDid you mean --{meant}?")
            : Invalid($"unknown flag: --{name}");

    private static CommandException Invalid(string message) => new(ExitCode.Error, message);
}
