using System.Collections.Concurrent;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Applications;

/// <summary>The holders' own record of their holds, which the timelines must agree with. Thread-safe.</summary>
internal sealed class HoldRecord
{
    private readonly ConcurrentQueue<Hold> _holds = [];

    /// <summary>Called when the work of a holder has ended.</summary>
    public void Add(string name, long token, DateTime start, bool isLost) =>
        _holds.Enqueue(new Hold(name, token, start, DateTime.UtcNow, isLost));

    /// <summary>Checks the holds since the last check. Returns how many of them were outside of gaps.</summary>
    public async Task<int> Check(Cluster cluster)
    {
        List<Hold> holds = [];
        while (_holds.TryDequeue(out var hold))
        {
            holds.Add(hold);
        }

        var compared = 0;
        foreach (var ofName in holds.GroupBy(static hold => hold.Name))
        {
            List<Hold> recorded = [];
            await Wait.While(async () =>
            {
                var history = await History.Read(cluster, ofName.Key);
                recorded = [.. ofName.Where(hold => !history.HasGap(hold.Start, hold.End))];
                return recorded.Select(hold => FindDifference(history, hold)).FirstOrDefault(static found => found is not null);
            });
            compared += recorded.Count;
        }

        return compared;
    }

    /// <summary>No step removes a holder. A release that cannot reach the cluster leaves the hold to expire.</summary>
    private static string? FindDifference(History history, Hold hold)
    {
        var found = history.Entries.FindAll(entry => entry.FirstFencingToken <= hold.Token && hold.Token <= entry.FencingToken);
        var agrees = found.Exists(entry => entry.Reason == "expired" ? entry.Count == 1 : entry.Reason == "released" && !hold.IsLost);
        return agrees ? null : $"the timeline has {hold} as [{string.Join(' ', found)}]";
    }

    private sealed record Hold(string Name, long Token, DateTime Start, DateTime End, bool IsLost);
}
