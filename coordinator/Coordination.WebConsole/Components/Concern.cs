namespace Coordination.WebConsole.Components;

/// <summary>Something that needs attention.</summary>
/// <param name="Kind">The kind, as that of a <see cref="StateChip"/>.</param>
/// <param name="Text">The problem, in a sentence.</param>
/// <param name="Page">The page with the details; null for none.</param>
public sealed record Concern(string Kind, string Text, string? Page = null)
{
    private const int ShownMax = 5;

    /// <summary>Gets what to do; null if the page says it.</summary>
    public string? Advice { get; init; }

    /// <summary>Returns the address of the page of a service.</summary>
    public static string PageOf(string service) => $"services/{Uri.EscapeDataString(service)}";

    /// <summary>Returns the first concerns, and one that counts the rest.</summary>
    public static IEnumerable<Concern> Limit(IEnumerable<Concern> concerns, string name, string? page)
    {
        var all = concerns.ToList();
        return all.Count <= ShownMax + 1 ? all
            : [.. all.Take(ShownMax), new Concern(all[ShownMax].Kind, $"There are {all.Count - ShownMax} more {name}.", page)];
    }

    /// <summary>Returns a finding with the page of its subject.</summary>
    internal static Concern Of(Finding finding) => new(finding.IsCritical ? "bad" : "warning", finding.Summary, finding.Problem switch
    {
        Problem.ServiceHasNoInstance or Problem.ServiceHasNoLeader or Problem.ProxyRequestsFail or Problem.ProxyEjectsInstance =>
            PageOf(finding.Subject),
        Problem.ProxyRejectsDeclaration when finding.Subject.Length > 0 => PageOf(finding.Subject),
        Problem.ProxyCertificateIsNotRenewed or Problem.ProxyCertificateOrderFails => "proxy#certificates",
        Problem.ProxyRejectsDeclaration or Problem.ProxyIssuerFails or Problem.ProxySiteIsStale or Problem.ProxyRegistryLostInstances
            or Problem.ProxyCertificateExpires => "proxy",
        Problem.JobFails => "jobs",
        Problem.QueueHasDeadLetters => $"queues/{Uri.EscapeDataString(finding.Subject)}",
        Problem.LockIsHeldLong => $"locks?prefix={Uri.EscapeDataString(finding.Subject)}",
        Problem.DeadlockIsSuspected => "locks",
        Problem.ChecksAreInDoubt => "services",
        Problem.CoordinatorRefusesWrites or Problem.CoordinatorStoreIsNearlyFull => "partitions",
        Problem.LeaderFails or Problem.LeaderChangesOften => Timelines.TimelineLinks.Of(finding.Subject),
        Problem.ZoneCannotFail => "#zones",
        _ => "#members",
    });
}
