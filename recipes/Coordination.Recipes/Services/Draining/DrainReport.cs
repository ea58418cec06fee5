using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>The value of the key that each proxy keeps for instances that drain; see docs/reference/registry-layout.md.</summary>
/// <param name="Instances">The draining instances that the proxy still routes to or has requests for, as <c>SERVICE/ID</c>.</param>
internal sealed record DrainReport(IReadOnlyList<string>? Instances)
{
    /// <summary>The time to live of a report, and thus the longest time for which a dead proxy delays an instance.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    /// <summary>Returns the prefix of the reports about a registry.</summary>
    public static string PrefixOf(string registryPrefix) => $"{registryPrefix.TrimEnd('/')}-proxies-draining/";

    public static string NameOf(string service, string id) => $"{service}/{id}";

    /// <summary>Returns whether a report lists an instance; null if the value is no report.</summary>
    public static bool? Lists(Value report, string instance) =>
        StoredJson.Find(report.Bytes.Span, RecipesJson.Default.DrainReport)?.Instances?.Contains(instance, StringComparer.Ordinal);

    public Value Write() => JsonSerializer.SerializeToUtf8Bytes(this, RecipesJson.Default.DrainReport);
}
