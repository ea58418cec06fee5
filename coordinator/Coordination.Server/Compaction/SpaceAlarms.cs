using Coordination.Replication;
using Coordination.Replication.Health;
using Coordination.Replication.Proposals;
using Coordination.Replication.Space;
using Coordination.StateMachine.Commands;

namespace Coordination.Server.Compaction;

/// <summary>
/// Disarms the alarms NOSPACE of a partition that have no cause any more: this member's when it has space, and those of members that have
/// left the partition, are down or keep crashing. Alarms that a client has activated stay. Not thread-safe.
/// </summary>
/// <param name="replica">The replica.</param>
/// <param name="absenceMax">The time for which the alarm of a member that is down protects it; null for no limit.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class SpaceAlarms(PartitionReplica replica, TimeSpan? absenceMax, TimeProvider time, ILogger logger)
{
    /// <summary>A member with space disarms its alarm after this time of running. One that keeps crashing never does.</summary>
    private static readonly TimeSpan SteadyAfter = 2 * PartitionSpace.StartingMax;

    /// <summary>
    /// The first and last time at which each alarm's member was unreachable. Followers also track this, because leaders can change often.
    /// </summary>
    private Dictionary<ulong, (long First, long Last)> _absences = [];

    private ConnectionWatch _connections = new(replica);

    /// <summary>Gets a value that indicates whether the alarm of this member is active.</summary>
    public bool IsOwnActive => replica.GetStatus().Alarms.Contains(new Alarm(replica.Id, AlarmKind.NoSpace));

    /// <summary>Gets a value that indicates whether the alarm of any member is active.</summary>
    public bool IsAnyActive => replica.GetStatus().Alarms.Any(static alarm => alarm.Kind == AlarmKind.NoSpace);

    /// <summary>Called in each round.</summary>
    /// <param name="mayDisarm">Whether this member can accept writes, and has run long enough.</param>
    /// <param name="stopping">Ends the waits.</param>
    public async Task DisarmAsync(bool mayDisarm, CancellationToken stopping)
    {
        var status = replica.GetStatus();
        NoteAbsences(status.Alarms, hasLeader: status.Leader != 0);
        foreach (var alarm in status.Alarms.Where(static alarm => alarm.Kind == AlarmKind.NoSpace))
        {
            // A member that returns without space raises its alarm again.
            var isOwn = alarm.Member == replica.Id;
            var hasLeft = replica.GetMembers().HasLeft(alarm.Member)
                || (_absences.TryGetValue(alarm.Member, out var absence) && time.GetElapsedTime(absence.First, absence.Last) >= absenceMax);
            if (mayDisarm && status.Leader != 0 && (isOwn || (hasLeft && replica.IsLeader))
                && await IsAutomaticAsync(alarm).WaitAsync(stopping))
            {
                var command = new AlarmCommand(AlarmAction.Deactivate, alarm.Member, alarm.Kind);
                if ((await replica.ProposeAsync(command).WaitAsync(stopping)).End == ProposalEnd.Applied)
                {
                    LogDisarmed(logger, replica.Partition, isOwn ? "this member" : "a member that is down, left behind or removed");
                }
            }
        }
    }

    private async Task<bool> IsAutomaticAsync(Alarm alarm)
    {
        // Clients can activate alarms only in partition 0.
        if (replica.Partition != 0)
        {
            return true;
        }

        // Confirm with a linearizable read, because the status can show an alarm before the view shows its mark.
        return !ManualAlarms.IsMarked(replica.Metadata.Current, alarm.Member)
            && (await replica.Metadata.ReadAsync()).Snapshot is { } metadata && !ManualAlarms.IsMarked(metadata, alarm.Member);
    }

    private void NoteAbsences(IReadOnlyList<Alarm> alarms, bool hasLeader)
    {
        var (now, before) = (time.GetTimestamp(), _absences);
        _absences = [];
        if (alarms.Count == 0)
        {
            _connections = new(replica);
            return;
        }

        var silent = replica.GetMembers().Progress.Where(static peer => !peer.IsRecentlyActive).Select(static peer => peer.Member).ToList();
        foreach (var member in alarms.Select(static alarm => alarm.Member).Distinct().Where(member => member != replica.Id))
        {
            var wasAbsent = before.TryGetValue(member, out var absence);

            // Without a leader, this member can be the one that is cut off.
            if ((!_connections.HasStayed(member) || silent.Contains(member) || !replica.CanStore(member)) && hasLeader)
            {
                _absences[member] = (wasAbsent ? absence.First : now, now);
            }
            else if (wasAbsent && time.GetElapsedTime(absence.Last, now) < SteadyAfter)
            {
                _absences[member] = absence;
            }
        }
    }

    [LoggerMessage(5204, LogLevel.Information, "partition {Partition} has space again: disarmed the alarm NOSPACE of {Member}")]
    private static partial void LogDisarmed(ILogger logger, uint partition, string member);
}
