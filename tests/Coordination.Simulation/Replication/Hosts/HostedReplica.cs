using System.Runtime.ExceptionServices;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Network;
using Coordination.Replication.Snapshots;
using Coordination.Replication.Watching;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Faults;
using Coordination.Simulation.Network;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Checks;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Tracing;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine;
using Coordination.StateMachine.Apply;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>
/// A production replica on a simulated machine. All its actions and responses are reported to the checkers. A crash of the machine discards
/// the object.
/// </summary>
internal sealed class HostedReplica : ILogClient, IStoreState
{
    private const int ComparisonsPerMille = 30;
    private readonly WorldServices _world;
    private readonly HostedMachine _machine;
    private readonly PartitionHistory _history;
    private readonly PartitionChecks _checks;
    private readonly ReplicaStorage _storage;
    private readonly Applier _applier;
    private readonly List<(Forward Forward, Task<ForwardPosition> Answer)> _accepted = [];
    private ulong _compared;
    private bool _neededSnapshot;

    /// <summary>Starts a replica from its log and its store.</summary>
    public HostedReplica(
        WorldServices world, HostedMachine machine, PartitionHistory history, SimulatedScheduler scheduler, ReplicaRecord record,
        RecoveredPartition recovered)
    {
        _world = world;
        _machine = machine;
        _history = history;
        _checks = world.Checks[history.Partition];
        Record = record;
        _checks.Directory.Put(record);
        var committer = new HostedCommitter(this, machine.Log, scheduler);
        _storage = ReplicaStorage.Open(machine.Directories, "/node/state", PartitionId, recovered.Snapshot.Index, committer);
        IsWitness = world.Options.IsWitness(machine.Index);
        var options = world.Options.Replica with { Scheduler = scheduler, ReadyTaken = OnReady, IsWitness = IsWitness };
        options = options with { Health = machine.Health, Disks = machine.Disks };
        var state = Content.HasKeys ? new PartitionState(_storage.Store, options.CachedValueBytes) : _storage.OpenUnloadedState();
        var restored = new RestoredState
        {
            HardState = recovered.HardState,
            Snapshot = recovered.Snapshot,
            Entries = recovered.Entries,
            Applied = new LogIndex(state.AppliedIndex),
            NeedsSnapshot = !Content.HasKeys,
        };
        _neededSnapshot = restored.NeedsSnapshot;
        _checks.OnStart(Record, restored);
        Node = new RaftNode(
            world.Options.Core with
            {
                Id = Record.Id,
                Incarnation = (ulong)machine.Incarnation,
                Seed = world.HostRandom.NextULong(),
                MaxPendingReads = options.PendingReadsMax,
                QuiesceAfterTicks = PartitionId.Value == 0 ? 0 : options.QuiesceAfterTicks,
            },
            restored);
        var clock = new SimulatedClock(world, machine, scheduler);
        Applier? applier = null;
        var watching = world.Options.Watches with { Scheduler = scheduler };
        Watches = new WatchHub(() => (applier?.State ?? state).View, WatchEventText.Instance, watching, clock, NullLogger.Instance);
        var leases = new LeaseTimers(clock, options.TickInterval * options.ElectionTimeoutTicks)
        {
            Continuations = scheduler.Continuations,
        };
        _applier = applier = new Applier(state, leases, Watches, options, NullLogger.Instance);
        Loop = new ReplicaLoop(Node, applier, _storage, machine.Network, options, NullLogger.Instance);
        Replica = new PartitionReplica(Loop, applier.MetadataChanges, machine.Network, options, clock, NullLogger.Instance);
        Hosted = new HostedPartition(_storage, Loop, Replica);
        Calls = new ReplicaCalls(world, machine, history, this);
        Watchers = new ReplicaWatchers(world, history, this);
        if (HasKeys)
        {
            _checks.OnApplied(Record, this);
            _checks.Canonical.Model.Compare(Record, this);
        }
    }

    /// <summary>Gets a value that indicates whether the replica has no keys, and no clients.</summary>
    public bool IsWitness { get; }

    /// <summary>Gets a value that indicates whether the replica can serve clients. A member forwards their calls otherwise.</summary>
    public bool HasKeys => !IsWitness && !State.View.IsUnloaded;

    /// <inheritdoc cref="PartitionReplica.IsBypassed"/>
    public bool IsBypassed => Replica.IsBypassed;

    /// <summary>Gets the machine.</summary>
    public Machine Machine => _machine;

    /// <summary>Gets the replica's interface for the rest of a node.</summary>
    public PartitionReplica Replica { get; }

    /// <summary>Gets the replica as a host sees it.</summary>
    public HostedPartition Hosted { get; }

    /// <summary>Gets the loop.</summary>
    public ReplicaLoop Loop { get; }

    /// <summary>Gets the core.</summary>
    public RaftNode Node { get; }

    /// <summary>Gets the watches.</summary>
    public WatchHub Watches { get; }

    /// <summary>Gets the pending calls of clients.</summary>
    public ReplicaCalls Calls { get; }

    /// <summary>Gets the watch streams of clients.</summary>
    public ReplicaWatchers Watchers { get; }

    /// <summary>Reports that the leader cannot be reached, or that its process has ended.</summary>
    public void OnLeaderUnreachable(bool isGone) => Loop.Unreachable(Node.Leader, isGone);

    /// <inheritdoc/>
    public int Partition => _history.Partition;

    /// <inheritdoc/>
    public PartitionId PartitionId => new((uint)_history.Partition);

    /// <inheritdoc/>
    public ReplicaRecord Record { get; }

    /// <inheritdoc/>
    public long DurableSequence { get; set; }

    /// <inheritdoc/>
    public PartitionState State => _applier.State;

    /// <inheritdoc/>
    public StoreContent Content => ((SimulatedDurableStore)_storage.Store).Content;

    /// <inheritdoc/>
    public ApplyResult? LastResult => null;

    /// <inheritdoc/>
    public bool HasUncommittedRemovals => false;

    /// <inheritdoc/>
    public LogIndex Applied => new(State.AppliedIndex);

    /// <inheritdoc/>
    public Term AppliedTerm => new(State.AppliedTerm);

    /// <inheritdoc/>
    public void OnPersisted(long sequence) => Loop.Persisted(PartitionId, sequence);

    /// <summary>Called when a complete snapshot has arrived. Returns false if the disk has no space for it.</summary>
    public bool TryReceive(SnapshotTransfer transfer)
    {
        var bytes = IsWitness ? 0 : SimulatedDurableStore.NominalBytes;
        if (_machine.Disks?.Own.FindMissingToReceive(bytes) is long missing and > 0)
        {
            Loop.Refused(transfer.Announcement, bytes, missing);
            return false;
        }

        var directory = Loop.NewSnapshotDirectory();
        _machine.Directories.Receive(directory, ((StoreImage)transfer.Image).Content);
        Loop.Receive(transfer.Announcement, directory);
        return true;
    }

    /// <summary>Deletes the store of a stopped replica after the log has dropped it.</summary>
    public void Delete()
    {
        _storage.Dispose();
        _storage.Delete();
        _machine.Directories.RequireSynced(after: $"it dropped partition {PartitionId}");
    }

    /// <summary>Called when another member forwards a command.</summary>
    public void Accept(Forward forward) => _accepted.Add((forward, Loop.AcceptAsync(forward.Commands)));

    /// <summary>Called after work was executed on the machine. If it was this replica's, its output is checked.</summary>
    public void AfterWork(IThreadPoolWorkItem item)
    {
        if (ReferenceEquals(item, Watches))
        {
            Watchers.Poll();
            Rethrow(Watches.Failed);
        }
        else if (ReferenceEquals(item, Loop))
        {
            if (Loop.Failed.IsCompleted)
            {
                Calls.RequireEnded();
            }

            Rethrow(Loop.Failed);
            if (!Loop.IsStopped)
            {
                // The input of a stopped replica's last pass has no output.
                _checks.OnPass(Record, Node, []);
                CheckState();
            }

            Calls.Poll();
            Answer();
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"n{_machine.Index}/p{Partition}#{Record.Id} {Node.Role}@{Node.Term}";

    private static void Rethrow(Task<Exception> failed)
    {
        if (failed.IsCompletedSuccessfully)
        {
            ExceptionDispatchInfo.Throw(failed.Result);
        }
    }

    private void OnReady(RaftNode node, Ready ready)
    {
        using var scope = AllocationFaults.Leave();
        _world.CheckThread();
        if (ready.Persist is { } request)
        {
            _world.Trace?.Add(_world.Now, $"{this} persists {MessageText.Describe(request)}");
            foreach (var entry in request.Entries.Span)
            {
                _history.OnAppended(_machine, entry);
            }

            _checks.OnPersist(Record, node, request);
            foreach (var entry in request.Entries.Span)
            {
                if (entry.Kind == EntryKind.Membership && entry.Term == node.Term && node.Leader == Record.Id)
                {
                    MembershipChecker.CheckPromotions(Record, entry, _checks.Directory);
                }
            }
        }

        _checks.OnPass(Record, node, ready.Events);
        foreach (var happened in ready.Events)
        {
            _world.Trace?.Add(_world.Now, $"{this} {happened.Kind} term={happened.Term} index={happened.Index} peer={happened.Peer}");
            if (happened.Kind == RaftEventKind.BecameLeader)
            {
                _world.Statistics.Elections++;
                _history.Leases.OnElected(_machine, happened.Term);
                YoungLeaders.CutOff(_world, _machine.Index);
            }
            else if (happened.Kind == RaftEventKind.SnapshotAccepted)
            {
                _world.Statistics.SnapshotsInstalled++;
            }
            else if (happened.Kind == RaftEventKind.Quiesced)
            {
                _world.Statistics.Quiesced++;
            }
        }

        foreach (var message in ready.Messages)
        {
            _world.Trace?.Add(_world.Now, $"{this} -> #{message.To} {MessageText.Describe(message)}");
            _checks.OnSend(Record, message);
        }

        _machine.ReadyTaken?.Invoke(this, ready);
        _history.OnCommitted();
        _checks.OnEntriesTaken(Record, ready.Committed.Span);
    }

    private void CheckState()
    {
        _world.Statistics.Discards += Node.NeedsSnapshot && !_neededSnapshot ? 1 : 0;
        _neededSnapshot = Node.NeedsSnapshot;

        // The core hands out the entries again that did not fit on the disk.
        Record.HandedOut = Node.IsApplyPaused ? Applied : Record.HandedOut;
        if (State.AppliedIndex == _compared || !HasKeys)
        {
            return;
        }

        _compared = State.AppliedIndex;
        _world.Trace?.Add(_world.Now, $"{this} applied {Applied}@{AppliedTerm} with revision {State.View.Revision}");
        _checks.OnApplied(Record, this);
        if (_world.StateRandom.Chance(ComparisonsPerMille))
        {
            _checks.Canonical.Model.Compare(Record, this);
        }
    }

    /// <summary>Sends the responses to forwarded commands.</summary>
    private void Answer()
    {
        for (var i = 0; i < _accepted.Count; i++)
        {
            var (forward, answer) = _accepted[i];
            if (answer.IsFaulted)
            {
                // The sender gets no response.
                _accepted.RemoveAt(i--);
            }

            if (answer.IsCompletedSuccessfully)
            {
                var position = answer.Result;
                _accepted.RemoveAt(i--);
                if (_world.Network.TryPass(_machine.Index, forward.Sender.Index, out var delay))
                {
                    forward.SenderScheduler.After(delay, () => forward.End(position));
                }
            }
        }
    }
}
