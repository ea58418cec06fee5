namespace Coordination.Ctl.CommandLine;

/// <summary>A command, or a group of commands.</summary>
/// <param name="Name">The name.</param>
/// <param name="Summary">The description in one line.</param>
/// <param name="Run">Runs the command and returns the exit code; null for a group.</param>
internal sealed record Command(string Name, string Summary, Func<Invocation, Task<int>>? Run = null)
{
    /// <summary>Gets the arguments in the help, such as &lt;key&gt; [range_end].</summary>
    public string Arguments { get; init; } = "";

    /// <summary>Gets the number of arguments that the command can have; null for commands of etcdctl, which ignores further ones.</summary>
    public int? ArgumentsMax { get; init; }

    /// <summary>Gets further explanations, with examples.</summary>
    public string Description { get; init; } = "";

    /// <summary>Gets the heading of a top-level command in the program's help.</summary>
    public string Section { get; init; } = "";

    public IReadOnlyList<Flag> Flags { get; init; } = [];

    public IReadOnlyList<Command> Commands { get; init; } = [];

    /// <summary>Gets a value that indicates whether the command is missing in the help.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Gets a value that indicates whether etcdctl does not have the command.</summary>
    public bool IsAddition { get; init; }

    /// <summary>
    /// Returns the command with a name, or the only one that begins with it; null for none. A beginning that is clear to etcdctl selects
    /// the same command here, whatever else begins with it.
    /// </summary>
    public Command? Find(string name)
    {
        if (Commands.FirstOrDefault(command => command.Name == name) is { } exact)
        {
            return exact;
        }

        Command[] similar = [.. Commands.Where(command => !command.IsHidden && command.Name.StartsWith(name, StringComparison.Ordinal))];
        Command[] known = [.. similar.Where(static command => !command.IsAddition)];
        return (known.Length > 0 ? known : similar) is [var only] ? only : null;
    }

    /// <summary>Returns a new line that suggests a subcommand for an unknown word; empty if none is similar.</summary>
    public string Suggest(string word) =>
        Spelling.FindClosest(word, Commands.Where(static command => !command.IsHidden).Select(static command => command.Name)) is { } meant
            ? $"\nDid you mean \"{meant}\"?"
            : "";
}
