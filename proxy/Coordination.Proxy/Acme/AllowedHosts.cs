namespace Coordination.Proxy;

/// <summary>
/// The hosts that get certificates: the names in the document, and the hosts of routes that match one of its patterns. Handshakes have no
/// influence on them. Thread-safe.
/// </summary>
internal sealed class AllowedHosts(AppliedConfig applied)
{
    private volatile Tuple<ProxyPlan, IReadOnlySet<string>>? _last;

    /// <summary>Gets the hosts of the plan in force.</summary>
    public IReadOnlySet<string> Current
    {
        get
        {
            var (plan, last) = (applied.Plan, _last);
            return (ReferenceEquals(last?.Item1, plan) ? last : _last = Tuple.Create(plan, Of(plan))).Item2;
        }
    }

    public static IReadOnlySet<string> Of(ProxyPlan plan)
    {
        var listed = (plan.Certificates?.Hosts ?? []).ToLookup(IsPattern);
        var parents = listed[true].Select(ParentOf).ToHashSet();
        var routed = (parents.Count == 0 ? [] : plan.Routes).SelectMany(static route => route.Match.Hosts ?? [])
            .Select(static host => CertificateReader.FindName(host.Split(':')[0])).OfType<string>()
            .Where(host => !IsPattern(host) && parents.Contains(ParentOf(host))).Order(StringComparer.Ordinal);
        return listed[false].Union(routed).Take(CertificateSettings.HostsMax).ToHashSet();
    }

    private static bool IsPattern(string host) => host.StartsWith('*');

    private static string ParentOf(string host) => host.Split('.', 2) is [_, var parent] ? parent : string.Empty;
}
