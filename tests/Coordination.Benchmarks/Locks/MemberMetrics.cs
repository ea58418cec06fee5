using System.Globalization;

namespace Coordination.Benchmarks.Locks;

/// <summary>Reads the metrics of a member.</summary>
internal static class MemberMetrics
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Returns the metrics without labels.</summary>
    public static async Task<Dictionary<string, double>> ReadAsync(string address, CancellationToken cancellation) =>
        (await Http.GetStringAsync(new Uri($"http://{address}/metrics"), cancellation)).Split('\n')
        .Where(static line => line is [not '#', ..] && !line.Contains('{', StringComparison.Ordinal)).Select(static line => line.Split(' '))
        .ToDictionary(static words => words[0], static words => double.Parse(words[1], CultureInfo.InvariantCulture));
}
