using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Members;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>Replaces a voter that has been unreachable for too long by a learner (<c>--replace-members-after</c>).</summary>
internal sealed partial class MemberReplacement(
    MemberRemoval removal, PartitionMaps maps, EtcdServiceOptions options, ILogger<MemberReplacement> logger) : IDirectorRule
{
    private HashSet<ulong> _reported = [];
    private int _unreachable;
    private long _replaced;

    public TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the number of members that are unreachable for longer than the configured time; 0 on members that do not lead.
    /// </summary>
    public int UnreachableCount => Volatile.Read(ref _unreachable);

    /// <summary>Gets the number of members that this member has replaced.</summary>
    public long ReplacedCount => Interlocked.Read(ref _replaced);

    public bool IsNeeded(MetadataSnapshot known) => options.ReplaceMembersAfter is not null;

    public void Reset() => Volatile.Write(ref _unreachable, 0);

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        var (members, patience) = (seen.Members, options.ReplaceMembersAfter!.Value);
        HashSet<ulong> silent = [.. seen.Presence.SilentFor(patience).Intersect(members.Select(static member => member.Id))];
        Volatile.Write(ref _unreachable, silent.Count);
        HashSet<ulong> working = [.. members.Select(static member => member.Id).Where(seen.Group.IsReady)];
        var plan = ReplacementPlan.Find(members, seen.Group.Members, maps.Of(seen.Metadata), silent, working);
        if (plan is null || !await removal.ReplaceAsync(plan.Lost.Id, plan.Standby.Id, working).WaitAsync(stopping).ConfigureAwait(false))
        {
            Report(members, silent);
        }
        else
        {
            Interlocked.Increment(ref _replaced);
            LogReplaced(plan.Lost.Id, plan.Lost.Name, patience, plan.Standby.Id, plan.Standby.Name);
        }
    }

    /// <summary>Logs once that a lost member cannot be replaced now.</summary>
    private void Report(IReadOnlyList<ClusterMember> members, HashSet<ulong> silent)
    {
        foreach (var lost in members.Where(member => silent.Contains(member.Id) && !_reported.Contains(member.Id)))
        {
            LogBlocked(lost.Id, lost.Name);
        }

        _reported = silent;
    }

    [LoggerMessage(
        3054, LogLevel.Warning,
        "member {Lost:x} ('{LostName}') was unreachable for {Time} and is removed; member {Standby:x} ('{StandbyName}') gets its vote")]
    private partial void LogReplaced(ulong lost, string lostName, TimeSpan time, ulong standby, string standbyName);

    [LoggerMessage(
        3055, LogLevel.Warning,
        "member {Lost:x} ('{LostName}') is unreachable for too long and cannot be replaced now: that needs a learner with the data and a "
        + "working disk in a suitable zone, a majority of the voters, and a majority of the replicas of each partition; replace a witness "
        + "manually")]
    private partial void LogBlocked(ulong lost, string lostName);
}
