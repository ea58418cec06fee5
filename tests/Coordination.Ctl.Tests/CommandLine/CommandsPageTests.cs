using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Tests.CommandLine;

/// <summary>Generates <c>docs/reference/commands.md</c> from the commands of the program.</summary>
public sealed class CommandsPageTests
{
    [Fact]
    public void Page_has_all_commands_and_their_flags()
    {
        var sections = Commands.Root.Commands.Where(static command => !command.IsHidden).GroupBy(static command => command.Section)
            .SelectMany(static section => section.SelectMany(static command => Describe(command, "coordctl"))
                .Prepend($"## {section.Key[0]}{string.Concat(section.Key.Skip(1).Select(char.ToLowerInvariant))}"));
        var text = string.Join("\n\n", [.. sections, "## Global flags", Describe(GlobalFlags.All)]);

        Assert.True(GeneratedText.IsCurrent(RepositoryFile.Find("docs/reference/commands.md"), "commands", text), GeneratedText.Advice);
    }

    private static IEnumerable<string> Describe(Command command, string parent)
    {
        var name = $"{parent} {command.Name}";
        if (command.Run is not null)
        {
            var usage = $"{name} {command.Arguments}".TrimEnd();
            yield return $"**`{usage}`**: {GeneratedText.Escape(command.Summary.TrimEnd('.'))}.";
            if (command.Flags.Count > 0)
            {
                yield return Describe(command.Flags);
            }
        }

        foreach (var paragraph in command.Commands.Where(static child => !child.IsHidden).SelectMany(child => Describe(child, name)))
        {
            yield return paragraph;
        }
    }

    private static string Describe(IEnumerable<Flag> flags) => string.Join(
        '\n',
        from flag in flags
        let shortForm = flag.Short == '\0' ? "" : $"`-{flag.Short}`, "
        let value = flag.Default is "" or "false" ? "" : $"={flag.Default}"
        select $"- {shortForm}`--{flag.Name}{value}`: {GeneratedText.Escape(flag.Description)}");
}
