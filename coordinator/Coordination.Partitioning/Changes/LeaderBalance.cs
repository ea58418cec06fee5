using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Hands the partitions that this member leads over to the members that should lead them, once those are there and have caught up: after
/// restarts leaders are spread again. One at a time, with pauses, and only what this member has led for a while, so that a member that is
/// about to stop, and lets others lead for that, does not get it back. Partition 0 moves only into the zone for leaders. Runs from its
/// creation until it is disposed.
/// </summary>
internal sealed partial class LeaderBalance : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LedAtLeast = TimeSpan.FromSeconds(4);

    private readonly PartitionHost _host;
    private readonly PartitionMaps _maps;
    private readonly IReplicaRequests _replicas;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<uint, (ulong Term, long Since)> _led = [];
    private readonly MemberPresence _presence;
    private readonly BackgroundTask _task;
    private string? _missingZone;

    public LeaderBalance(
        PartitionHost host, PartitionMaps maps, IReplicaRequests replicas, TimeProvider time, ILogger<LeaderBalance> logger)
    {
        _host = host;
        _maps = maps;
        _replicas = replicas;
        _time = time;
        _logger = logger;
        _presence = new MemberPresence(time);
        _task = BackgroundTask.Start("spreading leaders", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var map = _maps.Current;
        if (!map.WasEverSplit && map.Hosts.Zones.LeaderZone is null)
        {
            await _maps.WaitForChangeAsync(map, stopping).ConfigureAwait(false);
            return;
        }

        await Task.Delay(Interval, _time, stopping).ConfigureAwait(false);
        foreach (var replica in _host.Partitions)
        {
            if (IsDue(replica, map, out var preferred) && await IsReadyAsync(replica, preferred).ConfigureAwait(false))
            {
                var self = new ReplicaAddress(replica.Partition, replica.Id);
                var end = await _replicas.TransferLeadershipAsync(self, preferred).ConfigureAwait(false);
                LogHandedOver(replica.Partition, preferred, end);
                return;
            }
        }
    }

    private bool IsDue(PartitionReplica replica, PartitionMap map, out ulong preferred)
    {
        preferred = 0;
        if (!replica.IsLeader)
        {
            _led.Remove(replica.Partition);
            return false;
        }

        var term = replica.Term;
        if (!_led.TryGetValue(replica.Partition, out var led) || led.Term != term)
        {
            led = (term, _time.GetTimestamp());
            _led[replica.Partition] = led;
            if (replica.Partition == 0)
            {
                _presence.Forget();
            }
        }

        if (map.Find(replica.Partition) is not { Stage: PartitionStage.Serving } entry)
        {
            return false;
        }

        preferred = entry.Id == 0 ? ChooseForDefault(replica, map.Hosts) : entry.Replicas[0];
        return preferred != replica.Id && replica.IsFitToLead(preferred) && _time.GetElapsedTime(led.Since) >= LedAtLeast;
    }

    /// <summary>Returns the member that should lead partition 0. A member that restarts again and again is not chosen.</summary>
    private ulong ChooseForDefault(PartitionReplica replica, ReplicaHosts hosts)
    {
        var group = replica.GetMembers();
        _presence.Note(hosts.All, [.. group.Progress.Where(static peer => peer.IsRecentlyActive).Select(static peer => peer.Member)]);
        var steady = _presence.PresentFor(LedAtLeast);

        // A member publishes its zone after its first start.
        var areZonesKnown = _missingZone is not null || hosts.All.All(id => id == replica.Id || steady.Contains(id));
        var missing = !areZonesKnown || hosts.All.Any(hosts.Zones.IsInLeaderZone) ? null : hosts.Zones.LeaderZone;
        if (missing is not null && missing != _missingZone)
        {
            LogMissingZone(missing);
        }

        _missingZone = missing;
        return LeaderPlan.ChooseForDefault(replica.Id, group.Voters.Where(id => steady.Contains(id) && replica.IsFitToLead(id)), hosts);
    }

    /// <summary>Returns whether a member responds, follows, and has applied everything that was committed before the call.</summary>
    private async Task<bool> IsReadyAsync(PartitionReplica replica, ulong member)
    {
        var committed = replica.GetStatus().CommittedIndex;
        try
        {
            var report = await _replicas.GetReportAsync(new ReplicaAddress(replica.Partition, member)).ConfigureAwait(false);
            return report.Leader == replica.Id && report.Term == replica.Term && report is { IsLearner: false, IsStopping: false }
                && report.AppliedIndex >= committed;
        }
        catch (MemberUnreachableException absence)
        {
            LogNotReady(replica.Partition, absence.Message);
            return false;
        }
    }

    [LoggerMessage(3038, LogLevel.Information, "partition {Partition}: member {Member:x16} is to lead it ({End})")]
    private partial void LogHandedOver(uint partition, ulong member, LeadershipMove end);

    [LoggerMessage(
        7701, LogLevel.Warning, "--leader-zone has no effect, because no member with data is in the zone '{Zone}'; compare it with --zone")]
    private partial void LogMissingZone(string zone);

    [LoggerMessage(3039, LogLevel.Debug, "partition {Partition}: the member that should lead it is not there: {Reason}")]
    private partial void LogNotReady(uint partition, string reason);
}
