using System.Collections.Concurrent;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Members;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Snapshots;
using Coordination.Replication.Space;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Mvcc;
using Coordination.Storage.Committing;
using Coordination.Storage.State;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>
/// The owner of a replica, and the only caller of its consensus core and state machine. Other threads put their input into queues. Each
/// pass of the loop takes all input, passes it to the core, sends the output to disk, network and state machine, and completes calls.
/// Passes run one at a time, and never wait for the disk.
/// </summary>
/// <remarks>
/// Order within a pass: 1. apply commands and commit them to the store as one batch; 2. publish the view to readers; 3. queue watch events;
/// 4. complete the proposals. So a client that gets a response can read its write, and the write's events are queued before its response.
/// </remarks>
internal sealed class ReplicaLoop : IThreadPoolWorkItem, ICommitCallback
{
    private readonly RaftNode _node;
    private readonly Applier _applier;
    private readonly ReplicaStorage _storage;
    private readonly PartitionReplicaOptions _options;
    private readonly ReplicaMaintenance _maintenance;
    private readonly ReplicaSnapshots _snapshots;
    private readonly ApplyPause _pause;
    private readonly ReplicaEventLog _events;
    private readonly ReplicaMessages _messages;
    private readonly ConcurrentQueue<Action> _calls = new();
    private readonly ReplicaProposals _proposals;
    private readonly ReplicaReads _reads;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PassSchedule _passes;
    private int _ticksDue;
    private long _persistedSequence;
    private long _reportedSequence;
    private long _tick;
    private ulong _leadingTerm;
    private ulong _committedIndex;
    private volatile bool _isStopped;
    private volatile bool _isAsleep;
    private volatile bool _canReadLocally;
    private volatile LeaderView _published;

    public ReplicaLoop(
        RaftNode node, Applier applier, ReplicaStorage storage, IReplicaNetwork? network, PartitionReplicaOptions options, ILogger logger)
    {
        _passes = new PassSchedule(options.Scheduler, this);
        _node = node;
        _applier = applier;
        _storage = storage;
        _maintenance = new ReplicaMaintenance(storage, options, logger) { Call = Call, Fail = _passes.Fail };
        _snapshots = new ReplicaSnapshots(node, applier, storage, _maintenance, network, options, logger) { Call = Call };
        _pause = new ApplyPause(node, applier, _maintenance, options.Disk, logger);
        _proposals = new ReplicaProposals(node, storage, network, options, applier) { Call = Call, Fail = _passes.Fail };
        _reads = new ReplicaReads(node, options, applier.Counters);
        Members = new MemberChanges(node, options) { Call = Call };
        _messages = new ReplicaMessages(node, storage, _snapshots, network, options) { Fail = _passes.Fail };
        _options = options;
        _events = new ReplicaEventLog(logger, storage.Partition, options.TickInterval) { Leaders = applier.Observation?.Leaders };
        _published = new LeaderView(node.Term.Value, 0, false, 0);
    }

    public PartitionId Partition => _storage.Partition;

    public ReplicaId Id => _node.Id;

    public StoreView View => _applier.View;

    public Applier Applier => _applier;

    public ulong AppliedIndex => _applier.PublishedIndex;

    public ReplicaCounters Counters => _applier.Counters;

    public LeaseTimers Leases => _applier.Leases;

    public WatchHub Watches => _applier.Watches;

    public MemberChanges Members { get; }

    public IDurableStateStore Store => _storage.Store;

    public ReplicaFilter Filter => _messages.Filter;

    public CongestedLinks Links => _messages.Links;

    /// <summary>Gets how long the state store has waited for the disk.</summary>
    public TimeSpan StoreWaited => new(Math.Max(_applier.CommitWait.Elapsed.Ticks, _maintenance.FlushWaited.Ticks));

    public DiskShortage? Shortage => _snapshots.Shortage ?? _pause.Shortage;

    public bool HasDroppedEntries => _messages.DroppedIndex > AppliedIndex;

    public bool HasMissedCommits => _messages.MissedIndex > AppliedIndex;

    public LeaderView Published => Filter.Latest(_published);

    public Task Started => _started.Task;

    /// <summary>Gets a task that completes when the replica has failed and the node must stop.</summary>
    public Task<Exception> Failed => _failed.Task;

    public bool IsStopped => _isStopped;

    public bool CanReadLocally => _canReadLocally;

    /// <summary>Gets a value that indicates whether no pass or flush is running, and the replica needs no ticks.</summary>
    public bool IsIdle => !_passes.IsScheduled && (_isStopped || (_isAsleep && !_maintenance.IsFlushing));

    public ReplicaActivity? Activity { get; set; }

    private bool HasInput =>
        _messages.HasInput || _proposals.HasInput || _reads.HasInput || !_calls.IsEmpty || Volatile.Read(ref _ticksDue) > 0
        || Volatile.Read(ref _persistedSequence) > _reportedSequence || (_passes.HasFailed && !_isStopped);

    public Task<ProposalOutcome> ProposeAsync(EncodedCommand command)
    {
        // Read the applied index first. In the other order, the lag could become negative.
        var applied = _applier.PublishedIndex;
        var committed = Volatile.Read(ref _committedIndex);
        if (committed > applied + (ulong)_options.ApplyLagMax || _proposals.Waiting >= _options.PendingProposalsMax)
        {
            return Task.FromResult(new ProposalOutcome(ProposalEnd.TooManyRequests, default, _published.Term));
        }

        var outcome = _proposals.AddAsync(command);
        Wake(canRunHere: true);
        return outcome;
    }

    /// <summary>Receives a message from another member's replica.</summary>
    public void Receive(Message message)
    {
        if (_messages.TryAdd(message, _published))
        {
            Wake();
        }
    }

    public string NewSnapshotDirectory() => _snapshots.NewDirectory();

    /// <summary>Receives a complete snapshot with its message.</summary>
    public void Receive(InstallSnapshot message, string directory) => CallUnlessStopped(() => _snapshots.Arrived(message, directory));

    /// <summary>Reports a snapshot for which the disk has no space.</summary>
    public void Refused(InstallSnapshot offer, long bytes, long missing) =>
        CallUnlessStopped(() => _snapshots.Refused(offer, bytes, missing));

    public void Lost(ReplicaId peer) => Call(() => _node.Unreachable(peer));

    /// <summary>Reports an unreachable member, which matters if it is the leader or may have become the leader.</summary>
    public void Unreachable(ReplicaId member, bool isGone)
    {
        if ((_published.Leader == 0 || _published.Leader == member.Value) && !(_published.IsLeader || _isStopped))
        {
            Call(isGone ? () => _node.Gone(member) : _node.Wake);
        }
    }

    /// <summary>Proposes commands for another member, if this replica is the leader.</summary>
    /// <exception cref="FormatException">One of them is damaged; none is proposed.</exception>
    public Task<ForwardPosition> AcceptAsync(IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        var position = _proposals.AcceptAsync(commands);
        Wake(canRunHere: true);
        return position;
    }

    public ValueTask<LinearizableRead> ReadAsync()
    {
        if (_canReadLocally)
        {
            return ValueTask.FromResult(new LinearizableRead(ReadEnd.Confirmed, View));
        }

        var read = _reads.AddAsync();
        Wake(canRunHere: true);
        return read;
    }

    public Task<T> QueryAsync<T>(Func<PartitionState, T> query)
    {
        var pending = new StateQuery<T>(query);
        Call(() => pending.Run(_isStopped ? null : _applier.State));
        return pending.Task;
    }

    /// <summary>Queries the consensus core between passes of the loop.</summary>
    public Task<T> QueryCoreAsync<T>(Func<RaftNode, T> query) => QueryAsync(_ => query(_node));

    /// <summary>Calls the consensus core in the next pass, unless the replica has stopped.</summary>
    public void CallCore(Action<RaftNode> action) => CallUnlessStopped(() => action(_node));

    public async Task CompactionFinishedAsync() =>
        await (await QueryAsync(_ => _maintenance.CompactedAsync()).ConfigureAwait(false)).ConfigureAwait(false);

    public Task RunInBackgroundAsync(Action<IDurableStateStore> work) => _maintenance.RunInBackgroundAsync(() => work(Store));

    public void ReleaseLog() => CallUnlessStopped(() => _maintenance.ReleaseLog(_node, _applier));

    public void ShrinkLog(bool isUrgent) => CallUnlessStopped(() => _maintenance.ShrinkLog(_node, _applier, isUrgent));

    public long LogBytes => _maintenance.LogBytes;

    public ReplicaStatus GetStatus()
    {
        var published = Published;
        return new ReplicaStatus
        {
            Id = Id.Value,
            Term = published.Term,
            Leader = published.Leader,
            IsLearner = Members.View.IsLearner(Id.Value),
            CommittedIndex = Volatile.Read(ref _committedIndex),
            AppliedIndex = _applier.PublishedIndex,
            LeaderChanges = published.Changes,
            PendingProposals = _proposals.Waiting,
            Alarms = _applier.PublishedAlarms,
            IsQuiesced = _isAsleep,
        };
    }

    /// <summary>Starts the replica. The only voter of a group becomes the leader without waiting for an election timeout.</summary>
    public void Start() => Call(() =>
    {
        if (_node.Membership.Voters is [var only] && only == Id)
        {
            _node.Campaign();
        }
    });

    /// <summary>Advances the replica's time by a tick, unless the group sleeps.</summary>
    public void Tick()
    {
        if (!(_isAsleep || _isStopped))
        {
            Interlocked.Increment(ref _ticksDue);
            Wake();
        }
    }

    /// <summary>Called on the committer's thread.</summary>
    public void Persisted(PartitionId partition, long sequence)
    {
        Volatile.Write(ref _persistedSequence, sequence);
        Wake();
    }

    /// <summary>Completes all pending calls, and waits for background work. The store is not used afterwards.</summary>
    /// <returns>The last term in which the replica took part.</returns>
    public async Task<ulong> StopAsync()
    {
        var term = await HaltAsync().ConfigureAwait(false);
        await _maintenance.FinishAsync().ConfigureAwait(false);
        return term;
    }

    /// <summary>Stops like <see cref="StopAsync"/>, but does not wait for background work.</summary>
    public Task<ulong> HaltAsync()
    {
        var stopped = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        Call(() =>
        {
            try
            {
                Halt();
            }
            finally
            {
                stopped.TrySetResult(_node.Term.Value);
            }
        });
        return stopped.Task;
    }

    /// <summary>Runs a pass.</summary>
    public void Execute()
    {
        Supervise();
        _passes.EndPass();
        if (HasInput)
        {
            Wake();
        }
    }

    /// <summary>Runs an action in the next pass.</summary>
    internal void Call(Action action)
    {
        _calls.Enqueue(action);
        Wake();
    }

    private void CallUnlessStopped(Action action) => Call(() =>
    {
        if (!_isStopped)
        {
            action();
        }
    });

    private void Wake(bool canRunHere = false) => _passes.Wake(canRunHere);

    /// <summary>Runs a pass. After any exception the core and the state machine cannot be trusted, so the replica stops.</summary>
    private void Supervise()
    {
        try
        {
            Activity?.List();
            RunPass();
            Activity?.AfterPass();
        }
        catch (Exception failure)
        {
            _failed.TrySetResult(failure);
            Halt();
        }
    }

    private void RunPass()
    {
        if (_isStopped)
        {
            RejectNew();
            return;
        }

        _passes.ThrowIfFailed();
        TakePersisted();
        TakeTicks();
        _messages.Take();

        // Later calls wait for the next pass. Clients can add queries as fast as they end, which would starve writes and heartbeats.
        for (var left = _calls.Count; left > 0 && _calls.TryDequeue(out var call); left--)
        {
            call();
        }

        if (_isStopped)
        {
            return;
        }

        _proposals.Take(_tick);
        _reads.Take(_tick);
        PublishLeader();
        Drive();
        _snapshots.AfterPass();
        _maintenance.AfterPass(_node, _applier);
        _isAsleep = _node.IsQuiesced && !_node.IsApplyPaused && _proposals.Waiting == 0 && _reads.Waiting == 0 && Members.Waiting == 0;
        _maintenance.RemoveHistory(_applier);
    }

    private void TakePersisted()
    {
        var persisted = Volatile.Read(ref _persistedSequence);
        if (persisted > _reportedSequence)
        {
            _reportedSequence = persisted;
            if (_snapshots.Persisted(persisted) is { } installed)
            {
                _proposals.OnSnapshotInstalled(installed);
                Members.OnSnapshotInstalled();
            }

            _node.Persisted(persisted);
        }
    }

    private void TakeTicks()
    {
        var ticks = Interlocked.Exchange(ref _ticksDue, 0);
        if (ticks == 0)
        {
            return;
        }

        Links.OnTicks(ticks);

        // The core may drop some ticks. The timeouts of requests count all of them.
        _node.Elapse(ticks);
        _tick += ticks;
        _proposals.TimeOut(_tick);
        _reads.TimeOut(_tick);
        Members.OnTick(_tick);
        _pause.OnTick();
        _maintenance.OnTick(_node);
        if (_leadingTerm != 0)
        {
            _maintenance.OnLeadersTick(_node, _applier, _tick, ticks);
        }
    }

    private void Drive()
    {
        while (_node.HasReady)
        {
            var ready = _node.TakeReady();
            _options.ReadyTaken?.Invoke(_node, ready);
            _messages.Send(ready.Messages);
            _events.Write(ready.Events, _tick);
            _snapshots.Make(ready.SnapshotsWanted);
            if (ready.Persist is { } request)
            {
                _snapshots.Stage(request);
                _storage.Committer.Submit(Partition, request, this);
            }

            _reads.Answer(ready.Reads);
            Volatile.Write(ref _committedIndex, _node.Committed.Value);
            if (!ready.Committed.IsEmpty)
            {
                var applied = _applier.Apply(ready.Committed.Span, _proposals.Tracker, _proposals.Forwards);
                _node.Applied(new LogIndex(_applier.State.AppliedIndex));
                _proposals.Count();
                Members.Applied(applied);
                _pause.OnApplied();
            }

            PublishLeader();
        }

        _reads.Complete(_applier.State.AppliedIndex, View);
    }

    /// <summary>Publishes the leader before any output of this pass leaves the node.</summary>
    private void PublishLeader()
    {
        Members.View.Update();
        _published = _published.Next(_node);
        var (term, leads) = (_published.Term, _published.IsLeader);

        // A leader knows all committed entries only after it has committed one in its term (Raft paper, section 8).
        // A witness does not know the leases.
        var serves = leads && _applier.State.AppliedTerm == term && !_options.IsWitness;
        if (serves && _leadingTerm != term)
        {
            _leadingTerm = term;
            _applier.Leases.StartLeading(_applier.State.Leases, _options.TickInterval * _options.ElectionTimeoutTicks, term);
        }
        else if (!leads && _leadingTerm != 0)
        {
            _leadingTerm = 0;
            _applier.Leases.StopLeading();
        }

        // The applied state has every acknowledged write, unless a learner or a former member has applied an entry first.
        _canReadLocally = serves && _node.Membership.Members is [var only] && only == Id && AppliedIndex >= _node.MembershipIndex.Value;
        if (serves || (_node.Leader.IsSome && _applier.State.AppliedTerm == term))
        {
            _started.TrySetResult();
        }
    }

    private void Halt()
    {
        _isStopped = true;
        _canReadLocally = false;
        _applier.EndAll(ProposalEnd.Stopped);
        _proposals.Stop();
        _reads.Stop();
        Members.Stop();
        _applier.Leases.StopLeading();
        _applier.Watches.Stop();
        _maintenance.Stop();
        RejectNew();
        _applier.Waiters.Publish(view: null, writes: null);
    }

    /// <summary>Completes calls that arrive after the replica has stopped.</summary>
    private void RejectNew()
    {
        Interlocked.Exchange(ref _ticksDue, 0);
        _reportedSequence = Volatile.Read(ref _persistedSequence);
        _proposals.RejectNew();
        _reads.RejectNew();
        _messages.Clear();
        while (_calls.TryDequeue(out var call))
        {
            call();
        }
    }
}
