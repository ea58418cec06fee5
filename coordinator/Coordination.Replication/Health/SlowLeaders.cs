using Coordination.Replication.Hosting;
using Coordination.Replication.Planning;

namespace Coordination.Replication.Health;

/// <summary>
/// Finds a leader whose links cannot carry its entries. Its messages keep arriving, ever later, so no follower times out, and it cannot
/// hand over in time either. So the followers leave it. Their own links may be just as slow, so they try that only once in a while. Only
/// the thread of the ticks uses it.
/// </summary>
internal sealed class SlowLeaders(int periodTicks)
{
    /// <summary>The time that an entry may wait for congested links.</summary>
    private const int CommitPeriodsMax = 4;

    /// <summary>A slow link delivers in bursts, so it counts as congested for this long after one.</summary>
    private const int CongestionPeriods = 2;

    /// <summary>The time for the others to elect a new leader.</summary>
    private const int LeavePeriods = 4;

    private long _congestedEndTick;
    private ulong _left;
    private long _leaveEndTick;
    private long _nextLeaveTick;

    public void OnCongested(long tick) => _congestedEndTick = tick + (CongestionPeriods * (long)periodTicks);

    public bool IsCongested(long tick) => tick < _congestedEndTick;

    /// <summary>Returns whether this member is a slow leader. It only measures while its messages arrive slowly somewhere.</summary>
    public bool IsSlowLeader(IReadOnlyList<HostedPartition> hosted, ClusterView view, long tick)
    {
        if (!view.Reports.Any(one => one.Key != view.Self && one.Value.IsCongested))
        {
            return false;
        }

        var isSlow = false;
        foreach (var loop in hosted.Select(static one => one.Loop).Where(static loop => loop.Published.IsLeader && !loop.Filter.IsStalled))
        {
            isSlow |= loop.Links.FindCommitDelay(tick, periodTicks) >= CommitPeriodsMax * (long)periodTicks;
            loop.CallCore(_ => loop.Links.MeasureCommitDelay(tick, periodTicks));
        }

        return isSlow;
    }

    /// <summary>Returns the slow member that a replica must not follow now; 0 for none.</summary>
    public ulong FindLeft(ReplicaLoop loop, GroupView view, long tick)
    {
        var leader = loop.Published.Leader;
        if ((tick >= _nextLeaveTick || (tick < _leaveEndTick && leader == _left)) && leader != view.Self
            && FollowerChoice.CanReplaceSlowLeader(view, leader))
        {
            if (tick >= _nextLeaveTick)
            {
                (_left, _leaveEndTick) = (leader, tick + (LeavePeriods * (long)periodTicks));
                _nextLeaveTick = tick + (MemberHealth.ProbationPeriods * (long)periodTicks);
            }

            return _left;
        }

        return tick < _leaveEndTick && loop.Filter.Detached.Contains(_left) ? _left : 0;
    }
}
