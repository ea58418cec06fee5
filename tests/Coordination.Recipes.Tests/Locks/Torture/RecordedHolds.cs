using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>The lock's timeline, which must agree with the output of the workers.</summary>
internal sealed class RecordedHolds
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        NumberHandling = JsonNumberHandling.AllowReadingFromString,
    };

    private readonly List<Entry> _entries = [];

    public int Expired => _entries.Count(static entry => entry.Reason == "expired");

    /// <summary>Reads the whole timeline. A gap fails the test, because two members were always running.</summary>
    public static async Task<RecordedHolds> Read(string url, CancellationToken cancellationToken)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var (holds, next) = (new RecordedHolds(), 0L);
        do
        {
            var text = await http.GetStringAsync(
                new Uri($"v1/timeline?name=torture/lock&before={next}", UriKind.Relative), cancellationToken);
            var page = JsonSerializer.Deserialize<Page>(text, Json)!;
            Assert.True(page.Gaps.Length == 0, text);
            holds._entries.AddRange(page.Entries);
            next = page.Next;
        }
        while (next != 0);
        return holds;
    }

    /// <summary>Returns how the timeline differs from a worker's hold; null if it agrees.</summary>
    /// <param name="token">The fencing token.</param>
    /// <param name="process">The id of the worker's process.</param>
    /// <param name="wasStale">Whether the store has refused a write of the holder.</param>
    public string? FindDifference(long token, int process, bool wasStale) =>
        Find(token, process) switch
        {
            [{ Reason: "expired" }] => null,

            // The last holder was killed, and can still have its lease.
            [{ Reason: "released" or "" }] when !wasStale => null,
            var found => $"the hold {token} of process {process} (stale: {wasStale}) is recorded as [{string.Join(", ", found)}]",
        };

    /// <summary>A hold with its own entry can lie between the tokens of a summary.</summary>
    private List<Entry> Find(long token, int process)
    {
        var found = _entries.FindAll(entry => entry.Pid == process && entry.FirstFencingToken <= token && token <= entry.FencingToken);
        return found.FindAll(static entry => entry.FirstFencingToken == entry.FencingToken) is [_, ..] own ? own : found;
    }

    private sealed record Page(Entry[] Entries, long Next, JsonElement[] Gaps);

    private sealed record Entry(int Pid, long FirstFencingToken, long FencingToken, string Reason);
}
