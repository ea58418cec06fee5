using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>
/// What a proxy knows about the sites. It keeps this value in its own cluster for coordctl; see docs/reference/registry-layout.md.
/// </summary>
/// <param name="Drained">Whether the proxy treats its own site as drained.</param>
/// <param name="Sites">The other sites, in the order of failover.</param>
/// <param name="OnlyHere">The local services that have no usable instance in another active site.</param>
/// <param name="Elected">The other local services that have an election. Requests for their leaders stay in the site.</param>
internal sealed record SiteReport(
    bool Drained, IReadOnlyList<ReportedSite>? Sites, IReadOnlyList<string>? OnlyHere, IReadOnlyList<string>? Elected)
{
    /// <summary>Limits each list of services, and thus the size of the value.</summary>
    public const int ServicesMax = 100;

    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);

    /// <summary>Returns the prefix of the reports in a registry.</summary>
    public static string PrefixOf(string registryPrefix) => $"{registryPrefix.TrimEnd('/')}-proxies-sites/";

    public static SiteReport Of(RegistryState local, SiteSet sites)
    {
        var canLeave = local.Services
            .Where(static service => !SiteSet.IsNodeService(service.Key) && service.Value.Values.Any(InstanceFilter.Usable.Matches))
            .ToLookup(service => sites.Find(service.Key).Any(static remote => remote.Level is { Status: SiteStatus.Active, Usable: > 0 }));
        var elected = canLeave[true].Where(static service => ServiceLeader.HasElection(service.Value.Values));
        return new SiteReport(
            local.IsDrained, [.. sites.Remote.Select(static site => new ReportedSite(site.Name, site.IsDrained, site.StaleSince))],
            [.. canLeave[false].Select(static service => service.Key).Take(ServicesMax)],
            [.. elected.Select(static service => service.Key).Take(ServicesMax)]);
    }

    /// <summary>Returns null if the value is no report.</summary>
    public static SiteReport? Find(Value value) => StoredJson.Find(value.Bytes.Span, RecipesJson.Default.SiteReport);

    public string Write() => JsonSerializer.Serialize(this, RecipesJson.Default.SiteReport);
}

/// <summary>Another site in a <see cref="SiteReport"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Drained">Whether it is drained.</param>
/// <param name="StaleSince">Since when its registry has not responded; null if it responds.</param>
internal sealed record ReportedSite(string Name, bool Drained, DateTimeOffset? StaleSince);
