using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Clients;
using Coordination.Simulation.Events;
using Coordination.Simulation.Network;
using Coordination.Simulation.StateMachines;
using Coordination.Simulation.Tracing;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Nodes;

/// <summary>
/// A running replica. Like a production replica, it is the only user of its <see cref="RaftNode"/>. After every input it processes all
/// output: messages to the network, write requests to the node's log, and committed entries to the state machine, each with its own delay.
/// A crash of the node discards the object, and a new one starts from <see cref="ReplicaDisk"/> and the log.
/// </summary>
internal sealed class SimulatedReplica : ILogClient
{
    private const int ComparisonsPerMille = 100;
    private readonly WorldServices _world;
    private readonly SimulatedNode _host;
    private readonly PartitionChecks _checks;
    private readonly ReplicaDisk _disk;
    private readonly List<Entry> _toApply = [];
    private readonly SnapshotExchange _snapshots;
    private bool _applyScheduled;
    private bool _mustWakeGroup;
    private readonly LateAnswers _lateAnswers = new();
    private LogIndex _compacted;

    /// <summary>Starts a replica.</summary>
    public SimulatedReplica(WorldServices world, SimulatedNode host, int partition, ReplicaDisk disk, RestoredState state, ulong start)
    {
        _world = world;
        _host = host;
        _disk = disk;
        _checks = world.Checks[partition];
        Partition = partition;
        PartitionId = new PartitionId((uint)partition);
        Record = disk.Record;
        State = disk.State.Open();
        _compacted = state.Snapshot.Index;
        _snapshots = new SnapshotExchange(world, host, this);
        Sessions = new ReplicaSessions(Record, _checks, State, world);
        _checks.OnStart(Record, state);
        _checks.OnOpened(Record, State, disk.State.Durable);
        Node = new RaftNode(world.Options.Core with { Id = Record.Id, Incarnation = start, Seed = world.HostRandom.NextULong() }, state);
        Drain();
    }

    /// <summary>Gets the number of the partition.</summary>
    public int Partition { get; }

    /// <summary>Gets the id of the partition.</summary>
    public PartitionId PartitionId { get; }

    /// <summary>Gets the checkers' data about the replica.</summary>
    public ReplicaRecord Record { get; }

    /// <summary>Gets the core.</summary>
    public RaftNode Node { get; }

    /// <summary>Gets the pending calls of clients.</summary>
    public ReplicaSessions Sessions { get; }

    /// <summary>Gets the last applied index.</summary>
    public LogIndex Applied => State.Applied;

    /// <summary>Gets the state machine.</summary>
    public IReplicaState State { get; }

    /// <summary>Gets or sets the last request in the current batch. For the log.</summary>
    public long DurableSequence { get; set; }

    /// <summary>
    /// Gets a value that indicates whether the replica is a witness. Its state machine is only for the checkers: it gives no snapshots.
    /// </summary>
    public bool IsWitness => Node.Membership.IsWitness(Record.Id);

    /// <summary>Gets a value that indicates whether the replica was dropped. Later input is ignored.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Stops the replica permanently.</summary>
    public void Stop() => IsStopped = true;

    /// <summary>Called with each tick of the node's clock. Sleeping groups get no ticks.</summary>
    public void Tick()
    {
        if (!Node.IsQuiesced)
        {
            var hadLeader = Node.Leader.IsSome && Node.Role == ReplicaRole.Follower;
            Node.Tick();
            _mustWakeGroup |= hadLeader && !Node.Leader.IsSome && Node.Membership.IsLearner(Record.Id);
            Drain();
        }
    }

    /// <summary>Called when a message arrived.</summary>
    public void Step(Message message)
    {
        if (Node.Role == ReplicaRole.Leader)
        {
            _lateAnswers.Remember(message);
        }

        Node.Step(message);
        Drain();
    }

    /// <summary>Called when a snapshot with its data arrived.</summary>
    public void Step(SnapshotTransfer transfer)
    {
        _snapshots.OnArrived(transfer);
        Step(transfer.Announcement);
    }

    /// <summary>Proposes a client's command. Returns true if the core accepted it.</summary>
    public bool Propose(byte[] command)
    {
        var result = Node.Propose(command);
        if (result.Status == ProposalStatus.Accepted)
        {
            CheckServes("a command");
            Sessions.OnProposed(result, command);
        }

        Drain();
        return result.Status == ProposalStatus.Accepted;
    }

    /// <summary>Starts a client's read. Returns false if the core rejected it.</summary>
    public bool Read()
    {
        var id = Sessions.BeginRead();
        var accepted = Node.Read(id);
        if (!accepted)
        {
            Sessions.OnReadRefused(id);
        }

        Drain();
        return accepted;
    }

    /// <summary>Proposes the operator's change of the membership.</summary>
    public ProposalResult ProposeMembership(MembershipChange change)
    {
        var result = Node.ProposeMembership(change);
        Drain();
        return result;
    }

    /// <summary>Transfers leadership to another replica.</summary>
    public bool Transfer(ReplicaId target)
    {
        var status = Node.TransferLeadership(target);
        Drain();
        return status == ProposalStatus.Accepted;
    }

    /// <summary>Makes the replica start an election.</summary>
    public void Campaign()
    {
        Node.Campaign();
        Drain();
    }

    /// <summary>Wakes the group, as a failure detector does.</summary>
    public void Wake()
    {
        Node.Wake();
        Drain();
    }

    /// <summary>Reports, correctly or not, that the process of the leader has ended.</summary>
    public void OnLeaderGone() => OnGone(Node.Leader);

    /// <summary>Reports, correctly or not, that the process of a peer has ended.</summary>
    public void OnGone(ReplicaId peer)
    {
        Node.Gone(peer);
        Drain();
    }

    /// <summary>Called when the transport lost messages to a peer.</summary>
    public void OnUnreachable(ReplicaId peer)
    {
        Node.Unreachable(peer);
        Drain();
    }

    /// <summary>Called when the transfer of a snapshot to a peer is complete.</summary>
    public void OnSnapshotDelivered(InstallSnapshot announcement)
    {
        Node.SnapshotDelivered(announcement.To, announcement.Snapshot.Index);
        Drain();
    }

    /// <summary>Called when the transfer of a snapshot to a peer failed.</summary>
    public void OnSnapshotFailed(ReplicaId peer)
    {
        Node.SnapshotFailed(peer);
        Drain();
    }

    /// <summary>Called when a snapshot for a follower is complete.</summary>
    public void OnSnapshotMade(ReplicaId peer)
    {
        _snapshots.OnMade(peer);
        Drain();
    }

    /// <summary>Called when the node's log has written everything up to a request.</summary>
    public void OnPersisted(long sequence)
    {
        if (!IsStopped)
        {
            Node.Persisted(sequence);
            Drain();
        }
    }

    /// <summary>Applies the waiting entries.</summary>
    public void OnApply()
    {
        _applyScheduled = false;
        if (_toApply.Count == 0)
        {
            return;
        }

        foreach (var entry in _toApply)
        {
            State.Apply(entry);
            _checks.OnApplied(Record, State);
            _world.Trace?.Add(_world.Now, $"{this} applied {State}");
        }

        State.Commit();
        if (_world.StateRandom.Chance(ComparisonsPerMille))
        {
            _checks.Canonical.Model.Compare(Record, State);
        }

        foreach (var entry in _toApply)
        {
            Sessions.OnApplied(entry);
        }

        _toApply.Clear();
        Sessions.OnAppliedUpTo(Applied);
        Node.Applied(Applied);
        Drain();
    }

    /// <summary>Installs the first waiting snapshot in the state machine, and then in the log.</summary>
    public void OnInstall()
    {
        var image = _snapshots.Install();
        State.Install(image);
        _checks.OnOpened(Record, State, image.Metadata);
        _toApply.Clear();
        _compacted = image.Metadata.Index;
        _world.Statistics.SnapshotsInstalled++;
        Sessions.OnSnapshot(Applied);
        _snapshots.WriteInstalled();
    }

    /// <summary>Flushes the state machine and compacts the log, except for some additional entries.</summary>
    public void Flush(int keptEntries)
    {
        if (_snapshots.IsInstalling || !Applied.IsSome)
        {
            return;
        }

        if (Applied > _disk.State.Durable.Index)
        {
            _ = Describe(Applied);
            State.Flush();
        }

        var removable = IsWitness ? LogIndex.Min(_disk.State.Durable.Index, Node.Released) : _disk.State.Durable.Index;
        var target = removable - LogIndex.None - keptEntries;
        if (target > _compacted - LogIndex.None)
        {
            _compacted = new LogIndex((ulong)target);
            var snapshot = Describe(_compacted);
            Node.Compact(_compacted);
            _host.Log.Compact(this, snapshot);
            Record.Log.DropThrough(_compacted);
            Drain();
        }
    }

    /// <summary>Returns the core's metadata of an index, and compares them with those of the state machine.</summary>
    public SnapshotMetadata Describe(LogIndex index)
    {
        var snapshot = Node.DescribeSnapshot(index);
        var agrees = snapshot.Index == index
            && (index != Applied || (snapshot.Term == State.AppliedTerm && snapshot.Membership.Equals(State.Membership)));
        if (!agrees)
        {
            throw new ViolationException(
                Rules.StateMachineSafety,
                $"{Record} describes {MessageText.Describe(snapshot)}, but applied "
                + $"{Applied}@{State.AppliedTerm} {State.Membership}.");
        }

        return snapshot;
    }

    /// <inheritdoc/>
    public override string ToString() => $"n{_host.Index}/p{Partition}#{Record.Id} {Node.Role}@{Node.Term}";

    /// <summary>Throws if the replica is a witness, which does not serve clients or other members.</summary>
    public void CheckServes(string request)
    {
        if (IsWitness)
        {
            throw new ViolationException(Rules.WitnessServes, $"{this} is a witness and accepts {request}.");
        }
    }

    private void Drain()
    {
        while (Node.HasReady)
        {
            Do(Node.TakeReady());
        }

        _checks.OnStep(Record, Node);
    }

    private void Do(Ready ready)
    {
        if (ready.Persist is { } request)
        {
            _world.Trace?.Add(_world.Now, $"{this} persists {MessageText.Describe(request)}");
            _checks.OnPersist(Record, Node, request);
        }

        Report(ready.Events);
        _checks.OnStep(Record, Node);
        Send(ready.Messages);
        ScheduleApply(ready.Committed);
        foreach (var result in ready.Reads)
        {
            Sessions.OnReadResult(result, Applied);
        }

        foreach (var peer in ready.SnapshotsWanted)
        {
            _snapshots.OnWanted(peer);
        }

        if (ready.Persist is { } toWrite)
        {
            _snapshots.Write(toWrite);
        }
    }

    private void Send(IReadOnlyList<Message> messages)
    {
        // The liveness phase wakes all replicas, so it rarely notices a learner that waits for a sleeping group.
        if (_mustWakeGroup && !messages.Any(static message => message is PreVoteRequest))
        {
            throw new ViolationException(Rules.NoLeader, $"The learner {Record} has lost its leader, and tells no voter.");
        }

        _mustWakeGroup = false;
        for (var i = 0; i < messages.Count; i++)
        {
            var message = messages[i];
            _checks.OnSend(Record, message);
            _world.Trace?.Add(_world.Now, $"{this} -> #{message.To} {MessageText.Describe(message)}");
            if (_checks.Directory.Find(message.To) is not { } receiver)
            {
                throw new ViolationException(Rules.Invariant, $"{Record} sends {message.Kind} to the unknown replica #{message.To}.");
            }

            if (message is InstallSnapshot announcement)
            {
                _world.Network.SendSnapshot(_host.Index, receiver.Node, Partition, _snapshots.Attach(announcement));
            }
            else
            {
                _world.Network.Send(_host.Index, receiver.Node, Partition, message);
            }
        }
    }

    private void ScheduleApply(ReadOnlyMemory<Entry> entries)
    {
        if (entries.Length == 0)
        {
            return;
        }

        _world.Trace?.Add(_world.Now, $"{this} applies [{MessageText.Describe(entries.Span)}]");
        _checks.OnEntriesTaken(Record, entries.Span);
        _toApply.AddRange(entries.Span);
        if (!_applyScheduled)
        {
            _applyScheduled = true;
            long delay = 1 + _world.HostRandom.Next(_world.Options.ApplyDelay);
            _world.Schedule(delay, EventKind.Apply, _host.Index, Partition, _host.Incarnation, this);
        }
    }

    private void RepeatAnswersOfEarlierTerms()
    {
        foreach (var answer in _lateAnswers.Take())
        {
            _world.Schedule(_world.Options.TickMicroseconds, EventKind.Deliver, _host.Index, Partition, answer);
        }
    }

    private void Report(IReadOnlyList<RaftEvent> events)
    {
        for (var i = 0; i < events.Count; i++)
        {
            var item = events[i];
            _world.Trace?.Add(_world.Now, $"{this} {item.Kind} term={item.Term} index={item.Index} peer={item.Peer}");
            if (item.Kind == RaftEventKind.BecameLeader)
            {
                _world.Statistics.Elections++;
                RepeatAnswersOfEarlierTerms();
            }
            else if (item.Kind == RaftEventKind.Quiesced)
            {
                _world.Statistics.Quiesced++;
            }
        }
    }
}
