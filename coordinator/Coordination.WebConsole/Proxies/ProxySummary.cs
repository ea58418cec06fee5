using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.WebConsole.Api;

namespace Coordination.WebConsole.Proxies;

/// <summary>The request counts in the short form of a proxy's state; see docs/reference/registry-layout.md.</summary>
internal sealed class ProxySummary
{
    private const int MinutesMax = 60;

    /// <summary>Gets or sets the name of the proxy, which is the end of its key.</summary>
    [JsonIgnore]
    public string Name { get; set; } = string.Empty;

    /// <summary>Gets or sets the number of requests in each minute, the oldest first.</summary>
    public long[] Requests { get; set; } = [];

    public long[] Errors { get; set; } = [];

    /// <summary>Reads the value of a key, or returns null if a proxy did not write it.</summary>
    public static ProxySummary? Find(KeyValue key, string name)
    {
        try
        {
            var summary = JsonSerializer.Deserialize(key.Value, ProxyJson.Default.ProxySummary);
            summary?.Name = name;
            return summary;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Adds the minutes of several proxies. Their newest minutes belong together, so their clocks do not matter.</summary>
    public static double?[] Sum(IReadOnlyList<ProxySummary> proxies, Func<ProxySummary, long[]> minutes)
    {
        var length = Math.Min(MinutesMax, proxies.Max(proxy => minutes(proxy).Length));
        return
        [
            .. Enumerable.Range(0, length)
                .Select(place => (double?)proxies.Select(minutes).Sum(own => (double)own.ElementAtOrDefault(own.Length - length + place))),
        ];
    }
}
