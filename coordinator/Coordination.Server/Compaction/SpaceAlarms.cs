using Coordination.Replication;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Commands;

namespace Coordination.Server.Compaction;

/// <summary>
/// Disarms the alarms NOSPACE of a partition that have no cause any more: this member's when it has space, and those of members that have
/// left the partition. An alarm that an operator activates on a member that has never been full stays. Not thread-safe.
/// </summary>
internal sealed partial class SpaceAlarms(PartitionReplica replica, ILogger logger)
{
    /// <summary>The active alarms that a shortage may have caused.</summary>
    private readonly HashSet<Alarm> _automatic = [];

    /// <summary>Gets a value that indicates whether the alarm of this member is active.</summary>
    public bool IsOwnActive => replica.GetStatus().Alarms.Contains(new Alarm(replica.Id, AlarmKind.NoSpace));

    /// <summary>Called in each round.</summary>
    /// <param name="hasSpace">Whether this member can accept writes.</param>
    /// <param name="isStarting">Whether the replica has started recently. Its alarms can then be those of an earlier process.</param>
    /// <param name="stopping">Ends the waits.</param>
    public async Task DisarmAsync(bool hasSpace, bool isStarting, CancellationToken stopping)
    {
        var status = replica.GetStatus();
        _automatic.IntersectWith(status.Alarms);
        foreach (var alarm in status.Alarms.Where(static alarm => alarm.Kind == AlarmKind.NoSpace))
        {
            var (isOwn, hasLeft) = (alarm.Member == replica.Id, replica.GetMembers().HasLeft(alarm.Member));
            if (isStarting || (isOwn ? replica.HasRaisedNoSpace : !hasLeft))
            {
                _automatic.Add(alarm);
            }

            if (hasSpace && !isStarting && status.Leader != 0 && _automatic.Contains(alarm) && (isOwn || (hasLeft && replica.IsLeader)))
            {
                var command = new AlarmCommand(AlarmAction.Deactivate, alarm.Member, alarm.Kind);
                if ((await replica.ProposeAsync(command).WaitAsync(stopping)).End == ProposalEnd.Applied)
                {
                    LogDisarmed(logger, replica.Partition, isOwn ? "this member" : "a former member");
                }
            }
        }
    }

    [LoggerMessage(5204, LogLevel.Information, "partition {Partition} has space again: disarmed the alarm NOSPACE of {Member}")]
    private static partial void LogDisarmed(ILogger logger, uint partition, string member);
}
