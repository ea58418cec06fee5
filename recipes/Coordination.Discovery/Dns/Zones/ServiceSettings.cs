using System.Globalization;

namespace Coordination.Discovery;

/// <summary>The metadata by which instances configure DNS; see docs/reference/dns.md.</summary>
internal static class ServiceSettings
{
    public const string TimeToLive = "dns.ttl";

    private const uint TimeToLiveMax = 86_400;

    /// <summary>Returns the time to live in seconds; null if the metadata has none, or an invalid one.</summary>
    public static uint? FindTimeToLive(IReadOnlyDictionary<string, string> metadata) =>
        metadata.TryGetValue(TimeToLive, out var text)
            && uint.TryParse(text.AsSpan().TrimEnd('s'), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? Math.Min(seconds, TimeToLiveMax)
            : null;
}
