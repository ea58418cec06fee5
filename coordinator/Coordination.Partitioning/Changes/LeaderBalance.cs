using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Health;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Transfers the leadership of a replica to its preferred leader, once that member has caught up, so that leaders are spread again after
/// restarts. The replicas of a member take turns, with pauses. A replica must have led for a while, so that a member that is about to stop
/// does not get its leadership back. Partition 0 moves only into the zone for leaders. Thread-safe.
/// </summary>
internal sealed partial class LeaderBalance(PartitionMaps maps, IReplicaRequests replicas, TimeProvider time, ILogger<LeaderBalance> logger)
    : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LedAtLeast = TimeSpan.FromSeconds(4);

    private readonly SemaphoreSlim _transfer = new(1);
    private string? _missingZone;

    /// <summary>Returns whether a replica leads, although another member may be preferred.</summary>
    public static bool IsNeeded(PartitionReplica replica, PartitionMap map) =>
        replica is { IsLeader: true, IsStopped: false } && map.Find(replica.Partition) is { Stage: PartitionStage.Serving } entry
        && (entry.Id == 0 ? map.Hosts.Zones.LeaderZone is not null : entry.Replicas[0] != replica.Id);

    /// <summary>Repeats the leadership transfer until the term ends or <see cref="IsNeeded"/> returns false.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="term">The term in which it leads.</param>
    /// <param name="ledSince">The timestamp at which it began to lead.</param>
    /// <param name="stopping">Ends the waits.</param>
    public async Task RunAsync(PartitionReplica replica, ulong term, long ledSince, CancellationToken stopping)
    {
        var (presence, connections) = (new MemberPresence(time), new ConnectionWatch(replica));
        NotePresence(replica, presence, connections);
        for (var map = maps.Current; replica.Term == term && IsNeeded(replica, map); map = maps.Current)
        {
            // A client that has just changed the preferred leader transfers the leadership itself (LeaderMoves).
            await Task.Delay(Interval, time, stopping);
            NotePresence(replica, presence, connections);
            var (named, steady) = (map.Find(replica.Partition)!.Replicas[0], presence.PresentFor(LedAtLeast));
            var preferred = replica.Partition == 0 ? ChooseForDefault(replica, map.Hosts, steady) : named;
            if (time.GetElapsedTime(ledSince) >= LedAtLeast && steady.Contains(preferred) && IsDue())
            {
                await TransferAsync(replica, preferred, IsDue, stopping);
            }

            bool IsDue() => preferred != replica.Id && replica.Term == term && maps.Current is var now && IsNeeded(replica, now)
                && now.Find(replica.Partition)!.Replicas[0] == named && replica.Planner.FindPreferred([preferred]) == preferred;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _transfer.Dispose();

    /// <summary>Records which members stayed connected. Activity counts only for partition 0, which always sends heartbeats.</summary>
    private static void NotePresence(PartitionReplica replica, MemberPresence presence, ConnectionWatch connections)
    {
        var peers = replica.GetMembers().Progress;
        presence.Note(
            peers.Select(static peer => peer.Member),
            [
                .. from peer in peers
                   where connections.HasStayed(peer.Member) && (replica.Partition != 0 || peer.IsRecentlyActive)
                   select peer.Member,
            ]);
    }

    private async Task TransferAsync(PartitionReplica replica, ulong preferred, Func<bool> isDue, CancellationToken stopping)
    {
        await _transfer.WaitAsync(stopping);
        try
        {
            if (isDue() && await IsReadyAsync(replica, preferred))
            {
                await replica.ReturnLeadershipAsync(preferred);
                await Task.Delay(Interval, time, stopping);
            }
        }
        finally
        {
            _transfer.Release();
        }
    }

    /// <summary>Returns the member that should lead partition 0.</summary>
    private ulong ChooseForDefault(PartitionReplica replica, ReplicaHosts hosts, IReadOnlySet<ulong> steady)
    {
        // A member publishes its zone after its first start.
        var areZonesKnown = _missingZone is not null || hosts.All.All(id => id == replica.Id || steady.Contains(id));
        var missing = !areZonesKnown || hosts.All.Any(hosts.Zones.IsInLeaderZone) ? null : hosts.Zones.LeaderZone;
        if (missing is not null && missing != _missingZone)
        {
            LogMissingZone(missing);
        }

        _missingZone = missing;
        var fit = replica.GetMembers().Voters.Where(id => steady.Contains(id) && replica.Planner.FindPreferred([id]) == id);
        return LeaderPlan.ChooseForDefault(replica.Id, fit, hosts);
    }

    /// <summary>Returns whether a member responds, follows, and has applied everything that was committed before the call.</summary>
    private async Task<bool> IsReadyAsync(PartitionReplica replica, ulong member)
    {
        var committed = replica.GetStatus().CommittedIndex;
        try
        {
            var report = await replicas.GetReportAsync(new ReplicaAddress(replica.Partition, member));
            return report.Leader == replica.Id && report.Term == replica.Term && report is { IsLearner: false, IsStopping: false }
                && report.AppliedIndex >= committed;
        }
        catch (MemberUnreachableException absence)
        {
            LogNotReady(replica.Partition, absence.Message);
            return false;
        }
    }

    [LoggerMessage(
        7701, LogLevel.Warning, "--leader-zone has no effect, because no member with data is in the zone '{Zone}'; compare it with --zone")]
    private partial void LogMissingZone(string zone);

    [LoggerMessage(3039, LogLevel.Debug, "partition {Partition}: the member that should lead it is not there: {Reason}")]
    private partial void LogNotReady(uint partition, string reason);
}
