namespace Coordination.Formats;

/// <summary>Something that is wrong, and what to do about it.</summary>
/// <param name="IsCritical">Whether requests fail because of it, or soon will. Otherwise it is a warning.</param>
/// <param name="Problem">The kind.</param>
/// <param name="Subject">The member, proxy, folder, service, job, queue, lock, host, issuer or site; empty for the whole cluster.</param>
/// <param name="Summary">The problem, in one sentence.</param>
/// <param name="Advice">What to do. If there are commands, it introduces them.</param>
internal sealed record Finding(bool IsCritical, Problem Problem, string Subject, string Summary, string Advice)
{
    /// <summary>Gets the commands for a shell, in the order in which they are needed.</summary>
    public IReadOnlyList<string> Commands { get; init; } = [];

    /// <summary>Gets the page with all steps, below <c>docs</c>; empty for none.</summary>
    public string Page { get; init; } = "";

    public static Finding Critical(Problem problem, string subject, string summary, string advice) =>
        new(IsCritical: true, problem, subject, summary, advice);

    public static Finding Warning(Problem problem, string subject, string summary, string advice) =>
        new(IsCritical: false, problem, subject, summary, advice);
}
