using System.Globalization;
using Coordination.Protocol.V1;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The timeline of one name, as the members report it.</summary>
internal sealed class History
{
    /// <summary>Members apply a change a little before or after a client learns of it.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(5);

    private readonly List<(DateTime Start, DateTime End)> _gaps = [];

    public List<TimelineEntry> Entries { get; } = [];

    public static async Task<History> Read(Cluster cluster, string name)
    {
        var (history, request) = (new History(), new GetTimelineRequest { Name = name, Limit = 1000 });
        do
        {
            var page = await cluster.Call(
                cluster.Running, (channel, options) => new Timelines.TimelinesClient(channel).GetTimelineAsync(request, options));
            history.Entries.AddRange(page.Entries);
            history._gaps.Add((DateTime.UnixEpoch, Parse(page.RecordedSince)));
            history._gaps.AddRange(page.Gaps.Select(static gap => (Parse(gap.Start), Parse(gap.End))));
            request.Before = page.Next;
        }
        while (request.Before != 0);
        return history;
    }

    /// <summary>Runs a fault of the leader. The cluster's timeline must describe the end of its term with one of the texts.</summary>
    public static async Task Explains(TestSite site, Func<Machine, Task> fault, params string[] endings)
    {
        var cluster = site.Cluster;
        if (!site.ComparesTimelines || !cluster.Machines.TrueForAll(static machine => Build.IsCurrent(machine.Program)))
        {
            await fault(await cluster.Leader());
            return;
        }

        var term = (await Wait.For(() => Read(cluster, ".cluster"))).Entries[0].FencingToken;
        var leader = await cluster.Leader();
        await fault(leader);
        await Wait.While(async () =>
        {
            var entries = (await Read(cluster, ".cluster")).Entries.FindAll(one => one.FencingToken >= term && one.Holder == leader.Name);
            return entries.Exists(one => endings.Any(ending => one.Description.StartsWith(ending, StringComparison.Ordinal)))
                ? null
                : $"no term of {leader.Name} has {string.Join(" or ", endings)}: {string.Join(' ', entries)}";
        });
    }

    /// <summary>Returns whether the members admit that entries of a period can be missing.</summary>
    public bool HasGap(DateTime start, DateTime end) => _gaps.Exists(gap => gap.Start <= end + Slack && start - Slack <= gap.End);

    private static DateTime Parse(string time) =>
        time.Length == 0 ? DateTime.UtcNow : DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).UtcDateTime;
}
