using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Replication.Planning;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Health;

/// <summary>
/// Takes a member's replicas out of the way of a healthy majority (docs/adr/0033-partial-failures.md). It only transfers leadership and
/// drops messages, so a wrong decision cannot harm the data. It runs on the thread of the ticks, which never waits for a replica, and so
/// also covers those that sleep or are blocked. Any thread can read the properties and deliver reports.
/// </summary>
/// <param name="self">This member.</param>
/// <param name="network">The network; null without other members.</param>
/// <param name="disks">The disk space of all members.</param>
/// <param name="options">The options of the replicas.</param>
/// <param name="periodTicks">The time after which a disk is stalled, usually an election timeout. Other times are multiples of it.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class MemberHealth(
    ulong self, IReplicaNetwork? network, MemberDisks disks, PartitionReplicaOptions options, int periodTicks, ILogger logger)
{
    /// <summary>The time after a stall of the disk or the links in which leadership is not handed back to this member.</summary>
    public const int ProbationPeriods = 30;

    /// <summary>The time after which a side without disk space is left.</summary>
    private const int StrandedPeriods = 3;

    /// <summary>The time after a problem in which all replicas are still checked. It outlasts every bypass of a disk or a leader.</summary>
    private const int AftermathPeriods = 6;

    private readonly DiskWatch _disk = new(options.TickInterval, periodTicks, logger);
    private readonly SlowLeaders _slowLeaders = new(periodTicks);
    private readonly SlowSenders _slowSenders = new(periodTicks);
    private readonly HealthExchange? _exchange = network is null ? null : new(self, network.IsConnected, network.ReportHealth);
    private readonly int _roundTicks = Math.Max(1, periodTicks / HealthExchange.RoundsPerPeriod);
    private volatile ClusterView _view = new(self);
    private volatile ReplicaLoop? _home;
    private volatile RecentTransfer? _transfer;
    private ulong[] _peers = [];
    private long _tick;
    private long _probationEndTick;
    private long _troubleEndTick;

    /// <summary>Gets the current stall of the disk, or null.</summary>
    public DiskStall? Stall => _disk.Stall;

    /// <summary>Gets the fault for which this member has given up a leadership in the last probation time, or null.</summary>
    public Reason? RecentFault => _transfer is { } transfer && Volatile.Read(ref _tick) < transfer.EndTick ? transfer.Reason : null;

    /// <summary>Returns the reports of the last round, with the current connections and disks.</summary>
    public ClusterView Observe()
    {
        var peers = _home is { } home ? FindPeers(home) : null;
        return _view with
        {
            Connected = peers?.Where(peer => network!.IsConnected(new ReplicaId(peer))).ToArray(),
            Full = [.. (peers ?? []).Append(self).Where(disks.IsFull)],
            Waited = _disk.Waited,
            StallMin = options.TickInterval * periodTicks,
        };
    }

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

        _home = hosted[0].Loop;
        var isRound = _tick % _roundTicks == 0;
        if (isRound)
        {
            Exchange(hosted);
        }

        var cluster = Observe();
        if (!cluster.IsCalm || active?.Any(static each => each.Replica.LacksSpace) != false)
        {
            _troubleEndTick = _tick + (AftermathPeriods * (long)periodTicks);
        }

        if (_tick < _troubleEndTick)
        {
            CheckReplicas(hosted, cluster, isRound);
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

    private ulong[] FindPeers(ReplicaLoop home)
    {
        var members = home.Members.View.Sampled;
        return [.. members.Voters.Union(members.OutgoingVoters).Union(members.Learners).Where(member => member != self)];
    }

    private void CheckReplicas(IReadOnlyList<HostedPartition> hosted, ClusterView cluster, bool isRound)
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

            var view = new GroupView(cluster, hosted[i].Loop.Members.View.Sampled);
            var canOthersContinue = (hosted[i].Replica.LacksSpace || (i == 0 && lacksSpace))
                && FollowerChoice.CanOthersContinue(view, hosted[i].Loop.Published.Leader);

            // A replica that has missed writes is bypassed until it catches up, even if it knows no majority with space.
            hosted[i].IsLeftBehind = canOthersContinue || ((hosted[i].IsLeftBehind || hosted[i].Loop.HasMissedCommits)
                && hosted[i].Loop is { Published.IsLeader: false } and ({ HasDroppedEntries: true } or { Shortage: not null }));
            lacksSpace |= canOthersContinue;
            CheckDisk(hosted[i], view, hosted[i].IsLeftBehind);
            if (isRound)
            {
                CheckSide(hosted[i], view);
            }

            if ((isRound || Stall is not null) && hosted[i].Loop.Published.IsLeader)
            {
                CheckLeader(hosted[i], view);
            }
        }
    }

    private void Exchange(IReadOnlyList<HostedPartition> hosted)
    {
        var first = hosted[0].Loop;
        var isSlowLeader = _slowLeaders.IsSlowLeader(hosted, _view, _tick);
        _probationEndTick = isSlowLeader ? _tick + (ProbationPeriods * (long)periodTicks) : _probationEndTick;
        _peers = FindPeers(first);
        var (hasLeader, wasBypassed) = (first.Published.Leader != 0, _tick < _probationEndTick);
        _slowSenders.Retain(_peers);
        var (isCongested, hasSlowSenders) = (_slowLeaders.IsCongested(_tick), _slowSenders.IsAny);
        var hasProblem = _disk.IsSuspect || wasBypassed || !hasLeader || isCongested || hasSlowSenders
            || _peers.Any(peer => network!.IsPingOverdue(new ReplicaId(peer)));
        var known = Observe();
        var view = _exchange!.Run(
            _peers,
            new HealthReport(hasProblem, hasLeader, wasBypassed, _disk.Latency, [])
            {
                IsCongested = isCongested,
                IsSlowLeader = isSlowLeader,
                HasSlowSenders = hasSlowSenders,
                BadDisks = Array.FindAll(_peers, peer => known.IsConnected(peer) && !known.HasWorkingDisk(peer)),
            });
        _view = view with { SlowSenders = _slowSenders.FindLasting() };
    }

    /// <summary>Leaves a partition to the other members while their disks are much faster, or only they have space.</summary>
    private void CheckDisk(HostedPartition hosted, GroupView view, bool lacksSpace)
    {
        var hasSuccessor = Stall is not null && FollowerChoice.HasFasterLeader(view);
        var isSilent = Stall is not null && !hasSuccessor && FollowerChoice.HasLeaderBeyondCut(view);
        if (hasSuccessor || isSilent)
        {
            // If the next write stalls too, the bypass continues without a gap.
            hosted.BypassEndTick = _tick + periodTicks + _roundTicks;
            _probationEndTick = _tick + (ProbationPeriods * (long)periodTicks);
        }

        var bypass = _tick < hosted.BypassEndTick ? BypassCause.Stall : lacksSpace ? BypassCause.Space : BypassCause.None;
        hosted.Loop.Filter.SetDisk(isStalled: hasSuccessor || isSilent, isSilent, bypass);
    }

    /// <summary>Stops following a leader that cannot hand over: on the wrong side of a cut link, or behind slow links.</summary>
    private void CheckSide(HostedPartition hosted, GroupView view)
    {
        // A short lack of space is ignored, because the holders on a side lose their locks when it is left.
        var (loop, stranded) = (hosted.Loop, FollowerChoice.FindStranded(view));
        hosted.StrandedRounds = stranded.Length == 0 ? 0 : hosted.StrandedRounds + 1;
        var isStranded = hosted.StrandedRounds > StrandedPeriods * HealthExchange.RoundsPerPeriod;
        var detached = isStranded ? stranded : loop.Partition.Value != 0 ? FollowerChoice.FindDetached(view) : [];
        var (before, leader, slow) = (loop.Filter.Detached, loop.Published.Leader, _slowLeaders.FindLeft(loop, view, _tick));
        loop.Filter.Detached = slow == 0 ? detached : [.. detached, slow];
        if (loop.Filter.Detached.Contains(leader))
        {
            loop.Unreachable(new ReplicaId(leader), isGone: true);
            if (!before.Contains(leader))
            {
                var reason = leader == slow ? Reason.SlowLink : isStranded ? Reason.NoMajority : Reason.CutLink;
                LogLeaving(logger, leader, loop.Partition.Value, reason.Describe());
            }
        }
    }

    private void CheckLeader(HostedPartition hosted, GroupView view)
    {
        var move = new LeaderChoice(view).Decide();
        if (hosted.Transfers.TryStart(move, hosted.Loop.Published.Term, _tick, periodTicks))
        {
            // Slow links show only under a leader's load, so this member would look healthy at once.
            _transfer = new RecentTransfer(move!.Reason, _tick + (ProbationPeriods * (long)periodTicks));
            _probationEndTick = move.Reason == Reason.SlowLink ? _transfer.EndTick : _probationEndTick;
            hosted.Loop.CallCore(node => hosted.Replica.Planner.StartTransfer(node, isLeaving: false, []));
        }
    }

    [LoggerMessage(
        8103, LogLevel.Warning,
        "no longer following member {Member:x} in partition {PartitionId}, because it {Reason}; check its network")]
    private static partial void LogLeaving(ILogger logger, ulong member, uint partitionId, string reason);

    private sealed record RecentTransfer(Reason Reason, long EndTick);
}
