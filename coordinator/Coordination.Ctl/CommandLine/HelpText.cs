using System.Text;

namespace Coordination.Ctl.CommandLine;

/// <summary>Writes the help of a command, in the layout of etcdctl.</summary>
internal static class HelpText
{
    public const string Program = "coordctl";

    public static string Write(IReadOnlyList<Command> path)
    {
        var command = path[^1];
        var name = string.Join(' ', path.Skip(1).Select(part => part.Name));
        var text = new StringBuilder();
        text.Append($"NAME:\n\t{(name.Length == 0 ? Program : name)} - {command.Summary}\n\nUSAGE:\n\t{Usage(name, command)}\n");
        if (path.Count > 1)
        {
            AppendList(text, "COMMANDS", List(command, ""));
        }
        else
        {
            foreach (var section in command.Commands.Where(static listed => !listed.IsHidden).GroupBy(static listed => listed.Section))
            {
                AppendList(text, section.Key, section.Select(static listed => (listed.Name, listed.Summary)));
            }
        }

        if (command.Description.Length > 0)
        {
            text.Append($"\nDESCRIPTION:\n\t{command.Description.ReplaceLineEndings("\n\t")}\n");
        }

        AppendList(text, "OPTIONS", command.Flags.Select(Describe));
        AppendList(text, "GLOBAL OPTIONS", GlobalFlags.All.Select(Describe));
        return text.ToString();
    }

    /// <summary>Returns the list of the flags that all commands have.</summary>
    public static string WriteGlobalFlags()
    {
        var text = new StringBuilder("The following options can be passed to any command:\n");
        AppendList(text, "GLOBAL OPTIONS", GlobalFlags.All.Select(Describe));
        return text.ToString();
    }

    private static string Usage(string name, Command command) => string.Join(' ', new[]
    {
        Program, name, command.Run is null ? "<command>" : "", command.Arguments,
        command.Arguments.Contains("[flags]", StringComparison.Ordinal) ? "" : "[flags]",
    }.Where(part => part.Length > 0));

    private static IEnumerable<(string, string)> List(Command group, string prefix) => group.Commands
        .Where(command => !command.IsHidden)
        .SelectMany(command => command.Run is null
            ? List(command, $"{prefix}{command.Name} ")
            : List(command, $"{prefix}{command.Name} ").Prepend(($"{prefix}{command.Name}", command.Summary)));

    private static (string, string) Describe(Flag flag)
    {
        var value = flag.Kind switch
        {
            FlagKind.Switch => $"[={flag.Default}]",
            FlagKind.Text => $"=\"{flag.Default}\"",
            _ => $"={flag.Default}",
        };
        return ($"{(flag.Short == '\0' ? "    " : $"-{flag.Short}, ")}--{flag.Name}{value}", flag.Description);
    }

    private static void AppendList(StringBuilder text, string title, IEnumerable<(string Name, string Description)> lines)
    {
        (string Name, string Description)[] all = [.. lines];
        if (all.Length == 0)
        {
            return;
        }

        var width = all.Max(line => line.Name.Length) + 2;
        text.Append($"\n{title}:\n");
        foreach ((var name, var description) in all)
        {
            text.Append($"  {name.PadRight(width)}{description}\n");
        }
    }
}
