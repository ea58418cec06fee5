namespace Coordination.Server.Elastic;

/// <summary>The answer of the leader to the report of a process. It is sent as lines of text.</summary>
/// <param name="State">The state that the leader has for the process.</param>
/// <param name="IsAdded">Whether the process is a member that has not started yet.</param>
/// <param name="Members">The peer URLs of the members.</param>
internal sealed record ReportAnswer(ProcessState State, bool IsAdded, IReadOnlyList<string> Members)
{
    private const string Added = "added";

    /// <summary>Returns null for the empty answer of a member that does not lead.</summary>
    public static ReportAnswer? Parse(string text) =>
        text.Split('\n') is [var state, var added, .. var members] && Enum.TryParse<ProcessState>(state, out var parsed)
            ? new ReportAnswer(parsed, added == Added, members)
            : null;

    public string ToText() => string.Join('\n', [$"{State}", IsAdded ? Added : string.Empty, .. Members]);
}
