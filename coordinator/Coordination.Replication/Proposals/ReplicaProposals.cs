using System.Collections.Concurrent;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Roles;
using Coordination.Replication.Network;
using Coordination.Replication.Snapshots;

namespace Coordination.Replication.Proposals;

/// <summary>
/// The pending proposals of a replica: those of the clients of this member, and those that other members forward to it as the leader. Any
/// thread can add proposals; the replica's loop does the rest.
/// </summary>
internal sealed class ReplicaProposals(
    RaftNode node, ReplicaStorage storage, IReplicaNetwork? network, PartitionReplicaOptions options, Applier applier)
{
    /// <summary>
    /// The maximum size of a batch of forwarded commands, to keep messages small. A larger command is sent alone.
    /// </summary>
    private const int ForwardBytesMax = 64 * 1024;

    private readonly ConcurrentQueue<PendingProposal> _new = new();
    private readonly ConcurrentQueue<ForwardedCommands> _forwarded = new();
    private readonly Queue<PendingProposal> _waitingForLeader = new();
    private readonly List<PendingProposal> _toForward = [];
    private readonly HashSet<PendingProposal[]> _pendingForwards = [];
    private readonly UnappliedWork _work = new();
    private readonly int _timeoutTicks = (int)Math.Max(1, options.RequestTimeout / options.TickInterval);
    private int _toForwardBytes;
    private int _waiting;
    private long _tick;
    private long _retriedTick;
    private ReplicaId _retriedLeader;
    private bool _isStopped;

    /// <summary>Runs an action in the loop's next pass.</summary>
    public required Action<Action> Call { get; init; }

    /// <summary>Gets the callback that stops the replica with a failure.</summary>
    public required Action<Exception> Fail { get; init; }

    /// <summary>Gets the proposals that are in the log, by index.</summary>
    public ProposalTracker Tracker { get; } = new();

    /// <summary>Gets the results of recently applied entries, for forwarded proposals.</summary>
    public ForwardTracker Forwards { get; } = new();

    /// <summary>Gets a value that indicates whether there are new proposals for the loop.</summary>
    public bool HasInput => !_new.IsEmpty || !_forwarded.IsEmpty;

    /// <summary>Gets the number of pending proposals. Thread-safe.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Adds a client's command. Thread-safe. The caller must wake the loop.</summary>
    public Task<ProposalOutcome> AddAsync(EncodedCommand command)
    {
        var proposal = LoopSignal.IsInLoop
            ? new ScheduledProposal(command, applier.Counters)
            : new PendingProposal(command, applier.Counters);
        Interlocked.Increment(ref _waiting);
        _new.Enqueue(proposal);
        return proposal.Task;
    }

    /// <summary>Adds commands that another member forwarded. Thread-safe. The caller must wake the loop.</summary>
    /// <exception cref="FormatException">One of them is damaged; none is added.</exception>
    public Task<ForwardPosition> AcceptAsync(IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        var forwarded = new ForwardedCommands([.. commands.Select(EncodedCommand.From)]);
        _forwarded.Enqueue(forwarded);
        return forwarded.Task;
    }

    /// <summary>Proposes all new commands, or forwards them to the leader.</summary>
    public void Take(long tick)
    {
        _tick = tick;
        _work.Release(node.Term.Value, applier.PublishedIndex);

        // Retry once in each tick, or immediately with a new leader, so that an unresponsive leader gets no flood of requests.
        if (_waitingForLeader.Count > 0 && node.Leader.IsSome && (_tick > _retriedTick || node.Leader != _retriedLeader))
        {
            _retriedTick = _tick;
            _retriedLeader = node.Leader;
            for (var i = _waitingForLeader.Count; i > 0; i--)
            {
                Propose(_waitingForLeader.Dequeue());
            }
        }

        while (_new.TryDequeue(out var proposal))
        {
            proposal.DeadlineTick = _tick + _timeoutTicks;
            Propose(proposal);
        }

        while (_forwarded.TryDequeue(out var forwarded))
        {
            Propose(forwarded);
        }

        ForwardToLeader();
        Count();
    }

    /// <summary>Publishes the number of pending proposals.</summary>
    public void Count() => Volatile.Write(ref _waiting, Tracker.Count + _waitingForLeader.Count + Forwards.Count);

    /// <summary>Completes proposals that have timed out.</summary>
    public void TimeOut(long tick)
    {
        Tracker.TimeOut(tick, node.Term.Value);
        foreach (var proposals in _pendingForwards)
        {
            // The leader's response is still needed, because only it tells which entries are theirs.
            foreach (var proposal in proposals)
            {
                if (proposal.DeadlineTick <= tick)
                {
                    End(proposal, ProposalEnd.TimedOut);
                }
            }
        }

        for (var i = _waitingForLeader.Count; i > 0; i--)
        {
            var waiting = _waitingForLeader.Dequeue();
            if (waiting.DeadlineTick <= tick)
            {
                End(waiting, ProposalEnd.TimedOut);
            }
            else
            {
                _waitingForLeader.Enqueue(waiting);
            }
        }
    }

    /// <summary>Called when a snapshot has replaced the state.</summary>
    public void OnSnapshotInstalled(LogIndex index)
    {
        Tracker.OnSnapshotInstalled(index, node.Term.Value);
        Forwards.OnSnapshotInstalled(index);
    }

    /// <summary>Completes all proposals when the replica stops.</summary>
    public void Stop()
    {
        _isStopped = true;
        Tracker.EndAll(ProposalEnd.Stopped, node.Term.Value);

        // A failed pass leaves proposals here.
        foreach (var proposal in _toForward)
        {
            End(proposal, ProposalEnd.Stopped);
        }

        foreach (var proposals in _pendingForwards)
        {
            foreach (var proposal in proposals)
            {
                End(proposal, ProposalEnd.Stopped);
            }
        }

        while (_waitingForLeader.TryDequeue(out var waiting))
        {
            End(waiting, ProposalEnd.Stopped);
        }
    }

    /// <summary>Completes proposals that arrive after the replica has stopped.</summary>
    public void RejectNew()
    {
        while (_new.TryDequeue(out var proposal))
        {
            End(proposal, ProposalEnd.Stopped);
        }

        while (_forwarded.TryDequeue(out var forwarded))
        {
            forwarded.TrySetResult(default);
        }
    }

    private void Propose(PendingProposal proposal)
    {
        try
        {
            ProposeOrWait(proposal);
        }
        catch
        {
            // The replica stops, and this proposal may be in none of the collections whose proposals it completes then.
            End(proposal, ProposalEnd.Stopped);
            throw;
        }
    }

    private void ProposeOrWait(PendingProposal proposal)
    {
        if (storage.Committer.IsFull)
        {
            _waitingForLeader.Enqueue(proposal);
            return;
        }

        if (TryPropose(proposal.Command) is not { } result)
        {
            End(proposal, ProposalEnd.TooManyRequests);
            return;
        }

        switch (result.Status)
        {
            case ProposalStatus.Accepted:
                Tracker.Add(result.Index, result.Term, proposal);
                break;
            case ProposalStatus.NotLeader when node.Leader.IsSome && network is not null:
                if (_toForwardBytes + proposal.Command.Bytes.Length > ForwardBytesMax)
                {
                    ForwardToLeader();
                }

                _toForward.Add(proposal);
                _toForwardBytes += proposal.Command.Bytes.Length;
                break;
            case ProposalStatus.NotLeader or ProposalStatus.TransferInProgress:
                _waitingForLeader.Enqueue(proposal);
                break;
            default:
                End(proposal, ProposalEnd.TooManyRequests);
                break;
        }
    }

    /// <summary>Returns null if this leader has too much unapplied work for the command.</summary>
    private ProposalResult? TryPropose(EncodedCommand command)
    {
        if (node.Role != ReplicaRole.Leader)
        {
            return node.Propose(command.Bytes);
        }

        if (_work.Admit(command, applier.State, node) is not { } work)
        {
            return null;
        }

        var result = node.Propose(command.Bytes);
        if (result.Status == ProposalStatus.Accepted)
        {
            _work.Add(result.Index.Value, work);
        }

        return result;
    }

    private void Propose(ForwardedCommands forwarded)
    {
        try
        {
            Append(forwarded);
        }
        catch
        {
            // Some of the commands may be in the log.
            forwarded.TrySetResult(new ForwardPosition(ForwardEnd.Unknown, 0, 0));
            throw;
        }
    }

    private void Append(ForwardedCommands forwarded)
    {
        if (storage.Committer.IsFull)
        {
            forwarded.TrySetResult(new ForwardPosition(ForwardEnd.NotTaken));
            return;
        }

        ulong first = 0;
        for (var i = 0; i < forwarded.Commands.Length; i++)
        {
            var proposed = TryPropose(forwarded.Commands[i]);
            if (proposed is not { Status: ProposalStatus.Accepted } result)
            {
                var isElsewhere = proposed?.Status is ProposalStatus.NotLeader or ProposalStatus.TransferInProgress;
                var end = isElsewhere ? ForwardEnd.NotTaken : ForwardEnd.TooManyRequests;
                forwarded.TrySetResult(new ForwardPosition(end, first, node.Term.Value, i));
                return;
            }

            first = i == 0 ? result.Index.Value : first;
        }

        forwarded.TrySetResult(new ForwardPosition(ForwardEnd.Appended, first, node.Term.Value, forwarded.Commands.Length));
    }

    /// <summary>Forwards the collected proposals to the leader.</summary>
    private void ForwardToLeader()
    {
        if (_toForward.Count > 0)
        {
            PendingProposal[] proposals = [.. _toForward];
            _pendingForwards.Add(proposals);
            _toForward.Clear();
            _toForwardBytes = 0;
            Forwards.Begin(proposals.Length);
            _ = ForwardAsync(network!, proposals).OrFailAsync(Fail);
        }
    }

    /// <summary>Forwards proposals to the leader, which responds with the indexes of their entries.</summary>
    private async Task ForwardAsync(IReplicaNetwork leaders, PendingProposal[] proposals)
    {
        var commands = Array.ConvertAll(proposals, static proposal => proposal.Command.Bytes);
        var answer = await leaders.ForwardAsync(node.Leader, storage.Partition, commands).ConfigureAwait(false);
        Call(() => EndForward(proposals, answer));
    }

    private void EndForward(PendingProposal[] proposals, ForwardPosition answer)
    {
        for (var i = 0; i < proposals.Length; i++)
        {
            EndForward(proposals[i], answer.Of(i));
        }

        _pendingForwards.Remove(proposals);
    }

    private void EndForward(PendingProposal proposal, ForwardPosition answer)
    {
        var outcome = Forwards.End(answer);
        if (_isStopped)
        {
            End(proposal, ProposalEnd.Stopped);
        }
        else if (answer.End == ForwardEnd.NotTaken && !proposal.HasEnded)
        {
            // The leader did not accept it, so it waits for a leader again.
            _waitingForLeader.Enqueue(proposal);
        }
        else if (outcome is { } known)
        {
            proposal.TrySetResult(known);
        }
        else
        {
            Tracker.Add(new LogIndex(answer.Index), new Term(answer.Term), proposal);
        }
    }

    private void End(PendingProposal proposal, ProposalEnd end) =>
        proposal.TrySetResult(new ProposalOutcome(end, default, node.Term.Value));
}
