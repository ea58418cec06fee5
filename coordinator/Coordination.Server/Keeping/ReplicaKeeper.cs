using Coordination.Partitioning.Access;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Replication;
using Coordination.Server.Compaction;

namespace Coordination.Server.Keeping;

/// <summary>
/// Runs the lifecycle and the housekeeping of one replica: creates and deletes it, moves keys and replicas while it leads, returns the
/// leadership to the preferred leader, copies users and roles, compacts, and makes space. An event wakes it for a turn, which the replica's
/// grain runs (<see cref="TurnSchedule"/>). The duties run in these turns, too. Only turns use its fields.
/// </summary>
/// <remarks>
/// Events carry no data. Each turn compares the replica with the map and starts the duties that are due, so one turn makes up for any
/// number of lost events. An idle replica needs no turns. The keeper ends when it has neither a replica nor a duty.
/// </remarks>
internal sealed class ReplicaKeeper : IAsyncDisposable
{
    /// <summary>The pause before a step of a move, or a copy of users, is repeated.</summary>
    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MemberStepPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(500);

    private readonly uint _partition;
    private readonly KeeperServices _node;
    private readonly DutyContext _context;
    private readonly Duty _lifecycle;
    private readonly Duty _balance;
    private readonly Duty _members;
    private readonly Duty _access;
    private readonly Duty _compaction;
    private readonly Duty _makingSpace;

    /// <summary>The moves of this partition, and of those that take keys from it or give keys back.</summary>
    private readonly Dictionary<uint, Duty> _moves = [];
    private volatile Kept? _kept;
    private volatile bool _isCompactionDue;
    private TaskCompletionSource? _spaceRequest;
    private (ulong Term, long Since) _led;
    private TimeSpan _wait;

    public ReplicaKeeper(uint partition, KeeperServices node, Action<ReplicaKeeper> ended)
    {
        _partition = partition;
        _node = node;
        _lifecycle = NewDuty("creating or deleting the replica");
        _balance = NewDuty("returning the leadership");
        _members = NewDuty("changing the members of the cluster");
        _access = NewDuty("copying users and roles");
        _compaction = NewDuty("compacting");
        _makingSpace = NewDuty("making space");
        _context = new DutyContext(() => Turns!.TryWake());
        Turns = new TurnSchedule(() => _context.RunTurn(TakeTurn), () => node.CallGrain(partition), () => ended(this), node.Time);
    }

    public TurnSchedule Turns { get; }

    private IEnumerable<Duty> FixedDuties => [_lifecycle, _balance, _members, _access, _compaction, _makingSpace];

    /// <summary>Returns how much of the disk or the memory a compaction of the replica can free at most. Thread-safe.</summary>
    public long FindUsedBytes(bool isOfDisk) =>
        _kept is { } kept ? isOfDisk ? kept.Space.SizeBytes : kept.Replica.View.HistoryMemoryBytes : 0;

    /// <summary>Makes space in the replica, because the member is short of it. Any thread can call it, one at a time.</summary>
    public Task MakeSpaceAsync()
    {
        var request = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _spaceRequest, request);
        return Turns.TryWake() ? request.Task : Task.CompletedTask;
    }

    /// <summary>Called at each interval of the automatic compaction. Thread-safe.</summary>
    public void OnCompactionDue()
    {
        _isCompactionDue = true;
        Turns.TryWake();
    }

    /// <summary>Waits for the duties, after <see cref="KeeperServices.Stopping"/> was cancelled. The mover waits for the moves.</summary>
    public async ValueTask DisposeAsync()
    {
        Turns.Dispose();
        _context.Wake();
        await Task.WhenAll(FixedDuties.Select(static duty => duty.Last));
    }

    private TimeSpan? TakeTurn()
    {
        try
        {
            _wait = TimeSpan.MaxValue;

            // A duty that ends during this turn can have changed what the turn has read, so the next turn decides about the end.
            var wasBusy = IsBusy();
            var (map, replica) = (_node.Maps.Current, _node.Host.Find(_partition));
            var isOutdated = _node.Lifecycle.IsOutdated(_partition, map);
            if (isOutdated)
            {
                Run(_lifecycle, FailurePause, () => _node.Lifecycle.FollowMapAsync(_partition).WaitAsync(_node.Stopping), map.Version);
            }

            if (_node.Data is { } data)
            {
                Move(data.Mover, map, replica);
                Lead(data, map, replica);
                MakeSpace(data.Space, replica is { IsStopped: false } ? replica : null);
                if (_isCompactionDue && !_compaction.IsRunning && _kept is { Compactor: { } compactor, Replica.IsStopped: false })
                {
                    _isCompactionDue = false;
                    _compaction.Start(() => compactor.RunAsync().WaitAsync(_node.Stopping), cause: 0);
                }
            }

            return _wait != TimeSpan.MaxValue ? _wait
                : replica is not null || isOutdated || wasBusy || _moves.Count > 0 ? Timeout.InfiniteTimeSpan
                : null;
        }
        catch (Exception failure)
        {
            // An allocation can fail, for example. The next turn reads the map and the replica again.
            Duty.Report(_node.Logger, _partition, "the housekeeping", failure);
            return FailurePause;
        }
    }

    private void Move(PartitionMover mover, PartitionMap map, PartitionReplica? replica)
    {
        var steps = mover.FindSteps(_partition, map, isLeader: replica is { IsLeader: true });
        foreach (var (partition, move) in _moves)
        {
            if (!move.IsRunning && !steps.ContainsKey(partition))
            {
                _moves.Remove(partition);
            }
        }

        foreach (var (partition, step) in steps)
        {
            if (!_moves.TryGetValue(partition, out var move))
            {
                _moves[partition] = move = NewDuty("a move");
            }

            Run(move, StepPause, () => mover.RunAsync(partition, step), map.Version);
        }
    }

    private void Lead(KeeperServices.ForData data, PartitionMap map, PartitionReplica? replica)
    {
        if (replica is not { IsLeader: true, IsStopped: false })
        {
            return;
        }

        var led = _led = _led.Term == replica.Term ? _led : (replica.Term, _node.Time.GetTimestamp());
        if (LeaderBalance.IsNeeded(replica, map))
        {
            Run(_balance, StepPause, () => data.Balance.RunAsync(replica, led.Term, led.Since, _node.Stopping));
        }

        if (_partition == 0 && data.Group.IsOutdated(replica))
        {
            Run(_members, MemberStepPause, () => data.Group.ChangeAsync(replica, _node.Stopping), map.Version);
        }

        var original = _node.Host.Default.View.Metadata;
        if (_partition != 0 && AccessCopies.IsOutdated(original, replica))
        {
            Run(_access, StepPause, () => AccessCopies.CopyAsync(original, replica).WaitAsync(_node.Stopping), original.Version);
        }
    }

    /// <summary>Every member makes space, not only the leader, because each has its own quota, memory and disk.</summary>
    private void MakeSpace(SpaceBudget budget, PartitionReplica? replica)
    {
        if (_makingSpace.IsRunning)
        {
            return;
        }

        if (_kept?.Replica != replica)
        {
            Replace(budget, replica);
        }

        var request = Interlocked.Exchange(ref _spaceRequest, null);
        if (_kept is not { } kept)
        {
            request?.SetResult();
            return;
        }

        if (request is not null)
        {
            try
            {
                _makingSpace.Start(() => budget.KeepAsync(kept.Replica, kept.Space, isChosen: true, _node.Stopping), cause: 0);
            }
            finally
            {
                _makingSpace.Last.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(request.SetResult);
            }
        }
        else if (kept.Replica.Activity.HasWrites || kept.Space.NeedsRounds)
        {
            Run(_makingSpace, budget.Interval, () => budget.KeepAsync(kept.Replica, kept.Space, isChosen: false, _node.Stopping));
        }
    }

    private void Replace(SpaceBudget budget, PartitionReplica? replica)
    {
        var before = _kept;
        _isCompactionDue = true;
        _kept = replica is null ? null : new Kept(
            replica, budget.Add(replica),
            AutoCompactor.Create(_node.Options.AutoCompaction, new CompactablePartition(replica), _node.Time, _node.Logger));
        if (before is not null)
        {
            budget.Remove(before.Space);
        }
    }

    /// <summary>Starts a duty unless it is running or pausing. Its end, or the end of the pause, causes another turn.</summary>
    private void Run(Duty duty, TimeSpan pause, Func<Task> work, long cause = 0)
    {
        if (duty.IsRunning)
        {
            return;
        }

        if (duty.FindWait(pause, cause) is var wait && wait > TimeSpan.Zero)
        {
            _wait = wait < _wait ? wait : _wait;
        }
        else
        {
            duty.Start(work, cause);
        }
    }

    private bool IsBusy() => FixedDuties.Any(static duty => duty.IsRunning);

    private Duty NewDuty(string name) => new(name, _partition, () => Turns.TryWake(), _node);

    /// <summary>The state that belongs to one replica. A member can lose its replica of a partition and get a new one.</summary>
    private sealed record Kept(PartitionReplica Replica, PartitionSpace Space, AutoCompactor? Compactor);
}
