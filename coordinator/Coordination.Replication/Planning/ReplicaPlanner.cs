using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Roles;
using Coordination.Replication.Members;
using Coordination.Replication.Proposals;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Planning;

/// <summary>
/// Carries out the choices of leader and members for one replica, and reports their reasons. Every transfer that no operator has asked for
/// starts here, and so does every membership change. Thread-safe, but only one caller at a time may change the members.
/// </summary>
public sealed partial class ReplicaPlanner
{
    /// <summary>The time after which a waiting change is reported. Every new member needs a moment to start and to catch up.</summary>
    private static readonly TimeSpan ReportedWait = TimeSpan.FromSeconds(5);

    private readonly ReplicaLoop _loop;
    private readonly PartitionReplicaOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private (Term Term, ulong Target) _lastTransfer;
    private (MembersChange Step, Task<ProposalEnd> End)? _lastChange;
    private volatile Wait? _wait;

    internal ReplicaPlanner(ReplicaLoop loop, PartitionReplicaOptions options, TimeProvider time, ILogger logger) =>
        (_loop, _options, _time, _logger) = (loop, options, time, logger);

    /// <summary>Gets the member that a membership change has been waiting for, or null.</summary>
    public Obstacle? Obstacle => _loop.Published.IsLeader && FindWait() is { IsReported: true } wait ? wait.Obstacle : null;

    /// <inheritdoc cref="Health.MemberHealth.RecentFault"/>
    public Reason? RecentFault => _options.Health?.RecentFault;

    /// <summary>Returns the current view.</summary>
    public GroupView Observe() => new(_options.Health?.Observe() ?? new ClusterView(_loop.Id.Value), _loop.Members.View.Sampled);

    /// <summary>Returns the preferred member that should take over from this leader; null if each has a problem that it has not.</summary>
    public ulong? FindPreferred(IReadOnlyList<ulong> preferred) =>
        new LeaderChoice(Observe()) { Preferred = preferred }.Decide() is { Reason: Reason.NotPreferred } move ? move.Successor : null;

    /// <summary>Starts the next safe step toward the wanted members, on the leader. Call it again when the step has ended.</summary>
    /// <returns>The step and its result; null if none is possible now, or another member has to lead first.</returns>
    public (MembersChange Step, Task<ProposalEnd> End)? Reconcile(WantedMembers wanted)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        var lagging = _lastChange is ({ Promote: [var one] }, { IsCompletedSuccessfully: true, Result: ProposalEnd.NotCaughtUp }) ? one : 0;
        var (step, obstacle) = _loop.Published.IsLeader ? new MemberChoice(Observe(), wanted) { Lagging = lagging }.Decide() : default;
        NoteWait(obstacle);
        if (step is not null && !wanted.IsMove && step.Remove.Concat(step.Demote).Contains(_loop.Id.Value)
            && new LeaderChoice(Observe()) { IsLeaving = true }.Decide() is not null)
        {
            // The successor takes this step, so that writes do not wait for an election. Without one, this leader must take it, because
            // a removed member soon stops, and the group may need its vote for the step.
            _loop.CallCore(node => StartTransfer(node, isLeaving: true, wanted.Voters));
            step = null;
        }

        return _lastChange = step is null ? null : (step, _loop.Members.ChangeAsync(step));
    }

    /// <summary>Starts the transfer to a better leader. It decides on the loop, because a disk can block that for long.</summary>
    /// <returns>The target of the transfer in progress; 0 without one.</returns>
    internal ulong StartTransfer(RaftNode node, bool isLeaving, IReadOnlyList<ulong> preferred)
    {
        var pending = node.GetStatus().TransferTarget;
        if (node.Role != ReplicaRole.Leader || pending.IsSome)
        {
            return pending.Value;
        }

        _loop.Members.View.Update();
        _loop.Members.View.Publish();
        var failed = _lastTransfer.Term == node.Term ? _lastTransfer.Target : 0;
        if (new LeaderChoice(Observe()) { IsLeaving = isLeaving, Preferred = preferred, FailedTarget = failed }.Decide() is not { } move)
        {
            return 0;
        }

        node.TransferLeadership(new ReplicaId(move.Successor));
        _loop.Applier.Observation?.Leaders.Explain(move.Reason);
        _lastTransfer = (node.Term, move.Successor);
        var level = move.Reason is Reason.Leaving or Reason.NotPreferred ? LogLevel.Information : LogLevel.Warning;
        var reason = move.Reason.Describe();
        LogTransfer(level, _loop.Partition.Value, move.Successor, reason);
        return move.Successor;
    }

    /// <summary>A wait also ends when nobody asks for the change any more.</summary>
    private Wait? FindWait() => _wait is { } wait && _time.GetElapsedTime(wait.Last) < ReportedWait / 2 ? wait : null;

    private void NoteWait(Obstacle? obstacle)
    {
        var (before, now) = (FindWait(), _time.GetTimestamp());
        var since = before is not null && before.Obstacle == obstacle ? before.Since : now;
        _wait = obstacle is null ? null : new Wait(obstacle, since, now, IsReported: _time.GetElapsedTime(since) >= ReportedWait);
        if (_wait is { IsReported: true } wait && before is { IsReported: false })
        {
            LogWaiting(_loop.Partition.Value, wait.Obstacle.Member, wait.Obstacle.Reason.Describe());
        }
    }

    [LoggerMessage(
        EventId = 8102, Message = "transferring the leadership of partition {PartitionId} to member {Member:x}, because this one {Reason}")]
    private partial void LogTransfer(LogLevel level, uint partitionId, ulong member, string reason);

    [LoggerMessage(
        8110, LogLevel.Warning,
        "a membership change of partition {PartitionId} waits, because member {Member:x} {Reason}; it continues when that is resolved")]
    private partial void LogWaiting(uint partitionId, ulong member, string reason);

    private sealed record Wait(Obstacle Obstacle, long Since, long Last, bool IsReported);
}
