using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Health;

/// <summary>
/// Takes a member's replicas out of the way of a healthy majority (docs/adr/0033-partial-failures.md). It only transfers leadership and
/// drops messages, so a wrong decision cannot harm the data. It runs on the thread of the ticks, which never waits for a replica, and so
/// also covers those that sleep or are blocked. Any thread can read the properties and deliver reports.
/// </summary>
/// <param name="self">This member.</param>
/// <param name="network">The network; null without other members.</param>
/// <param name="tickInterval">The duration of a tick.</param>
/// <param name="periodTicks">The time after which a disk is stalled, usually an election timeout. Other times are multiples of it.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class MemberHealth(ulong self, IReplicaNetwork? network, TimeSpan tickInterval, int periodTicks, ILogger logger)
{
    /// <summary>The time after a stall of the disk or the links in which leadership is not handed back to this member.</summary>
    public const int ProbationPeriods = 30;

    /// <summary>The time between transfers to a better connected member. Writes wait during each attempt.</summary>
    private const int TransferPausePeriods = 5;

    /// <summary>The time after which a side without disk space is left.</summary>
    private const int StrandedPeriods = 3;

    /// <summary>The time after a problem in which all replicas are still checked. It outlasts every bypass of a disk or a leader.</summary>
    private const int AftermathPeriods = 6;

    private readonly DiskWatch _disk = new(tickInterval, periodTicks, logger);
    private readonly SlowLeaders _slowLeaders = new(tickInterval, periodTicks);
    private readonly SlowSenders _slowSenders = new(periodTicks);
    private readonly HealthExchange? _exchange = network is null ? null : new(self, network.IsConnected, network.ReportHealth);
    private readonly int _roundTicks = Math.Max(1, periodTicks / HealthExchange.RoundsPerPeriod);
    private volatile HealthView _view = HealthView.Empty;
    private ulong[] _peers = [];
    private long _tick;
    private long _probationEndTick;
    private long _troubleEndTick;
    private long _skippedTick;

    /// <summary>Gets the current stall of the disk, or null.</summary>
    public DiskStall? Stall => _disk.Stall;

    /// <summary>Gets the health of the cluster.</summary>
    public HealthView View => _view;

    /// <inheritdoc cref="IReplicaNetwork.FindConnectionStart"/>
    public DateTimeOffset? FindConnectionStart(ulong member) => network?.FindConnectionStart(new ReplicaId(member));

    /// <summary>Receives another member's report.</summary>
    public void Receive(ulong member, HealthReport report) => _exchange?.Receive(member, report);

    /// <summary>Called at each tick.</summary>
    /// <param name="hosted">The member's replicas, of which the first is that of partition 0.</param>
    /// <param name="disk">The state of the disks.</param>
    /// <param name="active">The replicas that are not idle; null if that is unknown.</param>
    public void OnTick(IReadOnlyList<HostedPartition> hosted, DiskSample disk, IReadOnlyList<HostedPartition>? active = null)
    {
        _disk.OnTick(++_tick, disk);
        if (network is null || hosted.Count == 0)
        {
            return;
        }

        if (_disk.IsSuspect)
        {
            network.ReplaceBlockedThreads();
        }

        var isRound = _tick % _roundTicks == 0;
        if (isRound)
        {
            Exchange(hosted);
        }

        var slowSenders = isRound ? _slowSenders.FindLasting() : [];
        if (Stall is not null || !ReferenceEquals(_view, HealthView.Empty) || slowSenders.Length > 0
            || active?.Any(static each => each.Replica.LacksSpace) != false)
        {
            _troubleEndTick = _tick + (AftermathPeriods * (long)periodTicks);
        }

        if (_tick < _troubleEndTick)
        {
            CheckReplicas(hosted, isRound, slowSenders);
        }
        else
        {
            // Without a problem, the checks change nothing.
            _skippedTick = _tick;
        }

        foreach (var peer in _peers)
        {
            _slowSenders.OnTick(peer, network.PollSlowInput(new ReplicaId(peer)) && network.IsConnected(new ReplicaId(peer)));
            var isCongested = network.PollCongestion(new ReplicaId(peer));
            for (var i = 0; isCongested && i < hosted.Count; i++)
            {
                _slowLeaders.OnCongested(_tick);
                ReportCongestion(hosted[i].Loop, peer);
            }
        }
    }

    private static void ReportCongestion(ReplicaLoop loop, ulong peer)
    {
        if ((loop.Published.IsLeader || loop.Published.Leader == peer) && !loop.Filter.IsStalled)
        {
            loop.CallCore(_ => loop.Links.OnCongested(new ReplicaId(peer)));
        }
    }

    private void CheckReplicas(IReadOnlyList<HostedPartition> hosted, bool isRound, ulong[] slowSenders)
    {
        // A stream of watches can have keys of any partition, so it ends with the bypass of partition 0.
        var lacksSpace = false;
        for (var i = hosted.Count - 1; i >= 0; i--)
        {
            if (hosted[i].Replica.LacksSpace)
            {
                // The replica can fall asleep while it waits.
                _troubleEndTick = _tick + (AftermathPeriods * (long)periodTicks);
            }

            var isLeftBehind = hosted[i].Replica.LacksSpace && hosted[i].Replica.CanOthersContinue();
            lacksSpace |= isLeftBehind;
            CheckDisk(hosted[i], isLeftBehind || (i == 0 && lacksSpace && hosted[i].Replica.CanOthersContinue()));
            if (isRound)
            {
                CheckSide(hosted[i]);
                CheckLinks(hosted[i]);
                CheckSenders(hosted[i], slowSenders);
            }
        }
    }

    private void Exchange(IReadOnlyList<HostedPartition> hosted)
    {
        var first = hosted[0].Loop;
        var isSlowLeader = _slowLeaders.IsSlowLeader(hosted, _view, _tick);
        _probationEndTick = isSlowLeader ? _tick + (ProbationPeriods * (long)periodTicks) : _probationEndTick;
        var members = first.Members.View.Published;
        _peers = [.. members.Voters.Union(members.OutgoingVoters).Union(members.Learners).Where(member => member != self)];
        var (hasLeader, wasBypassed) = (first.Published.Leader != 0, _tick < _probationEndTick);
        _slowSenders.Retain(_peers);
        var (isCongested, hasSlowSenders) = (_slowLeaders.IsCongested(_tick), _slowSenders.IsAny);
        var hasProblem = _disk.IsSuspect || wasBypassed || !hasLeader || isCongested || hasSlowSenders
            || _peers.Any(peer => network!.IsPingOverdue(new ReplicaId(peer)));
        _view = _exchange!.Run(
            _peers,
            new HealthReport(hasProblem, hasLeader, wasBypassed, _disk.Latency, [])
            {
                IsCongested = isCongested,
                IsSlowLeader = isSlowLeader,
                HasSlowSenders = hasSlowSenders,
            });
    }

    /// <summary>Leaves a partition to the other members while their disks are much faster, or only they have space.</summary>
    private void CheckDisk(HostedPartition hosted, bool lacksSpace)
    {
        var loop = hosted.Loop;
        var leaders = Stall is null ? [] : _view.FindFasterLeaders(loop.Members.View.Published, _disk.Waited);
        var isSilent = Stall is not null && leaders.Length == 0 && _view.HasLeaderBeyondCut(loop.Members.View.Published, _disk.Waited);
        if (leaders.Length > 0 || isSilent)
        {
            // If the next write stalls too, the bypass continues without a gap.
            hosted.BypassEndTick = _tick + periodTicks + _roundTicks;
            _probationEndTick = _tick + (ProbationPeriods * (long)periodTicks);
            HandOver(loop, leaders, "this member's disk is stalled");
        }

        var bypass = _tick < hosted.BypassEndTick ? BypassCause.Stall : lacksSpace ? BypassCause.Space : BypassCause.None;
        loop.Filter.SetDisk(isStalled: leaders.Length > 0 || isSilent, isSilent, bypass);
    }

    /// <summary>Keeps the leadership of a partition on the side of partition 0's leader, because a lock needs both.</summary>
    /// <remarks>A slow leader is left in the same way, and so is a side that lacks disk space.</remarks>
    private void CheckSide(HostedPartition hosted)
    {
        var (loop, stranded) = (hosted.Loop, FindStranded(hosted));
        var takesSide = _view.Detached.Count > 0 && loop.Partition.Value != 0 && _view.CanDoWithoutDetached(loop.Members.View.Published);
        var (before, leader) = (loop.Filter.Detached, loop.Published.Leader);
        var detached = stranded.Length > 0 ? stranded : takesSide ? _view.Detached : [];
        var slow = _slowLeaders.FindLeft(loop, _view, _tick);
        loop.Filter.Detached = slow == 0 ? detached : [.. detached, slow];
        if (loop.Filter.Detached.Contains(leader))
        {
            loop.Unreachable(new ReplicaId(leader), isGone: true);
            if (!before.Contains(leader))
            {
                var reason = leader == slow ? "its entries arrive too slowly"
                    : stranded.Length > 0 ? "it reaches no majority with disk space"
                    : "it cannot reach the leader of partition 0";
                LogLeaving(logger, leader, loop.Partition.Value, reason);
            }
        }
    }

    /// <summary>Ignores a short problem, because the holders on a side lose their locks when it is left.</summary>
    private ulong[] FindStranded(HostedPartition hosted)
    {
        var stranded = _view.FindStranded(hosted.Loop.Members.View.Published, member => !hosted.Replica.IsDiskFull(member));
        hosted.StrandedRounds = stranded.Length == 0 ? 0 : hosted.StrandedRounds + 1;
        return hosted.StrandedRounds > StrandedPeriods * HealthExchange.RoundsPerPeriod ? stranded : [];
    }

    /// <summary>Moves the leadership to a member that reaches both ends of a cut link, so that both can serve.</summary>
    private void CheckLinks(HostedPartition hosted)
    {
        hosted.NextTransferTick = Math.Max(hosted.NextTransferTick, _skippedTick + periodTicks);
        if (_view.Disconnected.Count == 0 || !hosted.Loop.Published.IsLeader
            || FindBetterConnectedLeaders(hosted) is not { Length: > 0 } leaders)
        {
            // A member that returns connects to the others one after another.
            hosted.NextTransferTick = Math.Max(hosted.NextTransferTick, _tick + periodTicks);
        }
        else if (_tick >= hosted.NextTransferTick)
        {
            hosted.NextTransferTick = _tick + (TransferPausePeriods * (long)periodTicks);
            HandOver(hosted.Loop, leaders, "that member reaches members that this one cannot reach");
        }
    }

    /// <summary>Moves the leadership away from this member while the clients of others wait for its incoming links.</summary>
    private void CheckSenders(HostedPartition hosted, ulong[] senders)
    {
        if (senders.Length == 0 || !hosted.Loop.Published.IsLeader || _tick < hosted.NextReliefTick)
        {
            return;
        }

        var receivers = _view.FindFasterReceivers(hosted.Loop.Members.View.Published, senders, tickInterval * periodTicks);
        if (Array.FindAll(receivers, member => !hosted.Replica.IsDiskFull(member)) is { Length: > 0 } leaders)
        {
            hosted.NextReliefTick = _tick + (TransferPausePeriods * (long)periodTicks);
            _probationEndTick = _tick + (ProbationPeriods * (long)periodTicks);
            HandOver(hosted.Loop, leaders, "the data of other members arrive slowly here; check the network");
        }
    }

    /// <summary>A member with a full disk would give the leadership back.</summary>
    /// <remarks>If this member cannot commit, its successor may be on probation, and need not reach the full members.</remarks>
    private ulong[] FindBetterConnectedLeaders(HostedPartition hosted)
    {
        var group = hosted.Loop.Members.View.Published;
        var better = Array.FindAll(_view.FindBetterConnectedLeaders(group), HasSpace);
        return better.Length > 0 || !group.Voters.Any(hosted.Replica.IsDiskFull) ? better : _view.FindLeadersWithSpace(group, HasSpace);

        bool HasSpace(ulong member) => !hosted.Replica.IsDiskFull(member);
    }

    private void HandOver(ReplicaLoop loop, ulong[] leaders, string reason)
    {
        if (!loop.Published.IsLeader)
        {
            return;
        }

        loop.CallCore(node =>
        {
            var status = node.GetStatus();
            var successor = status.Peers.Where(peer => leaders.Contains(peer.Id.Value))
                .OrderByDescending(static peer => peer.Match).FirstOrDefault().Id;
            if (successor.IsSome && !status.TransferTarget.IsSome)
            {
                node.TransferLeadership(successor);
                LogHandingOver(logger, loop.Partition.Value, successor.Value, reason);
            }
        });
    }

    [LoggerMessage(8102, LogLevel.Warning, "transferring the leadership of partition {PartitionId} to member {Member:x}, because {Reason}")]
    private static partial void LogHandingOver(ILogger logger, uint partitionId, ulong member, string reason);

    [LoggerMessage(
        8103, LogLevel.Warning,
        "no longer following member {Member:x} in partition {PartitionId}, because {Reason}; check its network")]
    private static partial void LogLeaving(ILogger logger, ulong member, uint partitionId, string reason);
}
