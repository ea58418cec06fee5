using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.Replication.Health;
using Coordination.Replication.Proposals;
using Coordination.Replication.Space;
using Coordination.StateMachine.Commands;

namespace Coordination.Server.Compaction;

/// <summary>
/// Observes the alarms NOSPACE of a partition and their members, and disarms those that <see cref="SpaceLedger.FindEnd"/> ends. Not
/// thread-safe.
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
    /// <param name="ledger">The space of this member.</param>
    /// <param name="mayDisarm">Whether this member has run long enough.</param>
    /// <param name="stopping">Ends the waits.</param>
    public async Task DisarmAsync(SpaceLedger ledger, bool mayDisarm, CancellationToken stopping)
    {
        var status = replica.GetStatus();
        NoteAbsences(status.Alarms, hasLeader: status.Leader != 0);
        foreach (var (member, kind) in status.Alarms.Where(alarm => alarm.Kind == AlarmKind.NoSpace && mayDisarm && status.Leader != 0))
        {
            var end = ledger.FindEnd(Describe(member), replica.IsLeader);
            if (end != AlarmEnd.None && await ConfirmAutomaticAsync(member).WaitAsync(stopping)
                && await replica.ProposeAsync(new AlarmCommand(AlarmAction.Deactivate, member, kind)).WaitAsync(stopping)
                    is { End: ProposalEnd.Applied })
            {
                var owner = end == AlarmEnd.HasSpace ? "this member"
                    : end == AlarmEnd.MemberRemoved ? "a removed member"
                    : "a member that is down or left behind";
                LogDisarmed(logger, replica.Partition, owner);
            }
        }
    }

    private ActiveAlarm Describe(ulong member) => new(
        IsOwn: member == replica.Id,
        IsManual: ManualAlarms.IsMarked(replica.Metadata.Current, member),
        IsMemberRemoved: replica.GetMembers().HasLeft(member),
        IsMemberAbsent: _absences.TryGetValue(member, out var absence) && time.GetElapsedTime(absence.First, absence.Last) >= absenceMax);

    /// <summary>The status can show an alarm before the view shows its mark. Clients can activate alarms only in partition 0.</summary>
    private async Task<bool> ConfirmAutomaticAsync(ulong member) => replica.Partition != 0
        || ((await replica.Metadata.ReadAsync()).Snapshot is { } metadata && !ManualAlarms.IsMarked(metadata, member));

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
