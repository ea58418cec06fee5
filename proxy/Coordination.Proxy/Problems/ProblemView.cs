using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>Collects the problems of this proxy for its <see cref="ProxyReport"/> and its metrics. Any thread.</summary>
internal sealed class ProblemView(
    AppliedConfig applied, RegistryView registries, RegistryNames names, Issuers issuers, ConnectionsView connections,
    InstanceFaults faults, TimeProvider time)
{
    private const int TextLengthMax = 500;

    public void AddMetrics(Meter meter)
    {
        meter.CreateObservableGauge(
            "coordination_proxy_rejected_declarations", () => applied.Plan.Refusals.Count, null,
            "Routes, settings and documents that are rejected because of an error.");
        meter.CreateObservableGauge(
            "coordination_proxy_issuer_failing",
            () => FindIssuers().Select(static one => new Measurement<int>(1, new KeyValuePair<string, object?>("issuer", one.Issuer))),
            null, "1 for an issuer whose keys cannot be loaded, or whose tokens name another issuer.");
    }

    /// <summary>Returns only what is wrong, so that the report of a healthy proxy never changes.</summary>
    public ProxyReport Report(IEnumerable<FailingService> failing)
    {
        var (plan, ports, now) = (applied.Plan, connections.Report(), time.GetUtcNow());
        return new ProxyReport
        {
            Failing = Limit(failing.Select(static one => one with { Cause = Shorten(one.Cause) })),
            Ejected = Limit(faults.FindEjected().Select(static one => one with { Id = Shorten(one.Id) })),
            Refused = plan.Refusals.Count > 0 ? plan.Refusals.Count : null,
            Refusals = Limit(plan.Refusals.OrderBy(static refusal => refusal.Service is null).Select(static refusal =>
                new ReportedRefusal(Shorten(refusal.Subject), Shorten(refusal.Source), Shorten(refusal.Reason), refusal.Service))),
            Issuers = Limit(FindIssuers()),
            StaleSites = Limit(
                from site in plan.Snapshot.Registries.Values where names.IsSite(site.Name) && site.StaleSince is not null select site.Name),
            LostInstances = registries.Registries.Sum(static registry => registry.Kept.Count) is > 0 and var kept ? kept : null,
            Certificate = ports.Certificates.Where(one => one.Until - now < AttentionLimits.UntilCertificateExpires)
                .OrderBy(static one => one.Until).Select(static one => new ReportedCertificate(one.Subject, one.Until)).FirstOrDefault(),
            AutomaticCertificates = Limit((ports.AutomaticCertificates ?? [])
                .Select(static one => new ReportedHost(one.Host, one.From, one.Until, Shorten(one.Error)))
                .Where(host => ProxyRules.OfHost(host, now).Any())),
        };
    }

    private static T[]? Limit<T>(IEnumerable<T> items) => items.Take(ProxyReport.ItemsMax).ToArray() is { Length: > 0 } some ? some : null;

    [return: NotNullIfNotNull(nameof(text))]
    private static string? Shorten(string? text) => text?.Length > TextLengthMax ? $"{text[..TextLengthMax]}..." : text;

    /// <summary>The keys of an issuer outlast its access rules, so a corrected issuer must be left out.</summary>
    private IEnumerable<FailingIssuer> FindIssuers() => issuers.FindFailures()
        .Where(failure => applied.Plan.Routes.Any(route =>
            RoutePolicy.Of(route).Access?.Jwt is { } jwt && jwt.Keys == failure.Url && jwt.GetIssuers().Contains(failure.Issuer)))
        .Select(static failure => new FailingIssuer(failure.Issuer, Shorten(failure.Reason)))
        .DistinctBy(static failure => failure.Issuer).OrderBy(static failure => failure.Issuer, StringComparer.Ordinal);
}
