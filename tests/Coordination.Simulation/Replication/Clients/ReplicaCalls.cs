using Coordination.Raft.Identity;
using Coordination.Replication.Leases;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Checks;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Commands;

namespace Coordination.Simulation.Replication.Clients;

/// <summary>
/// The pending calls of clients at one running replica. They are polled after every pass of its loop, because nothing else completes them.
/// A crash loses them, like connections.
/// </summary>
internal sealed class ReplicaCalls(WorldServices world, Machine machine, PartitionHistory history, HostedReplica replica)
{
    private readonly List<(ProposalCall Call, Task<ProposalOutcome> Outcome)> _proposals = [];
    private readonly List<(LogIndex Floor, RangeOperation Range, Task<LinearizableRead> Read)> _reads = [];
    private readonly List<(long Id, long Asked, Task<LeaseRenewal> Renewal)> _renewals = [];

    /// <summary>
    /// Gets the number of pending calls. Renewals of expired leases are not counted, because they wait while the quorum is missing.
    /// </summary>
    public int Count => _proposals.Count + _reads.Count;

    /// <summary>Gets the last proposal whose command was applied.</summary>
    public LogIndex LastApplied { get; private set; }

    /// <summary>Gets the floor of the last answered read.</summary>
    public LogIndex LastRead { get; private set; }

    /// <summary>Proposes a client's command.</summary>
    public void Propose(Command command)
    {
        if (Try(() => Task.FromResult(EncodedCommand.From(replica.PartitionId, command).Bytes)) is { Result: var bytes })
        {
            var call = history.Begin(bytes);
            if (Try(() => replica.Replica.ProposeAsync(bytes)) is { } outcome)
            {
                _proposals.Add((call, outcome));
            }
        }

        Poll();
    }

    /// <summary>Starts a client's read.</summary>
    public void Read(RangeOperation range)
    {
        if (Try(() => replica.Replica.ReadAsync().AsTask()) is { } read)
        {
            _reads.Add((history.Floor, range, read));
        }

        Poll();
    }

    /// <summary>Renews a client's lease.</summary>
    public void Renew(long id)
    {
        if (Try(() => replica.Loop.Leases.RenewAsync(id).AsTask()) is { } renewal)
        {
            _renewals.Add((id, world.Now, renewal));
        }

        Poll();
    }

    /// <summary>Checks the completed calls.</summary>
    public void Poll()
    {
        _proposals.RemoveAll(static proposal => HasFailed(proposal.Outcome));
        _reads.RemoveAll(static read => HasFailed(read.Read));
        _renewals.RemoveAll(static renewal => HasFailed(renewal.Renewal));
        for (var i = 0; i < _proposals.Count; i++)
        {
            var (call, outcome) = _proposals[i];
            if (outcome.IsCompletedSuccessfully)
            {
                _proposals.RemoveAt(i--);
                world.Trace?.Add(world.Now, $"{replica} ends a proposal: {outcome.Result.End} {call.Position}");
                history.OnEnded(replica, call, outcome.Result);
                LastApplied = outcome.Result.End == ProposalEnd.Applied ? call.Position : LastApplied;
            }
        }

        for (var i = 0; i < _reads.Count; i++)
        {
            var (floor, range, read) = _reads[i];
            if (read.IsCompletedSuccessfully)
            {
                _reads.RemoveAt(i--);
                world.Trace?.Add(world.Now, $"{replica} ends a read: {read.Result.End}");
                if (read.Result.IsConfirmed && !read.Result.View.IsUnloaded)
                {
                    history.OnRead(replica, floor, read.Result.View, range);
                    LastRead = floor;
                }
            }
        }

        for (var i = 0; i < _renewals.Count; i++)
        {
            var (id, asked, renewal) = _renewals[i];
            if (renewal.IsCompletedSuccessfully)
            {
                _renewals.RemoveAt(i--);
                if (renewal.Result is { IsLeader: true, TtlSeconds: > 0 })
                {
                    history.Leases.OnRenewed(machine, id, asked);
                }
            }
        }
    }

    /// <summary>
    /// Checks that the failed replica has ended all calls. If several allocations failed one after the other, it could not do that.
    /// </summary>
    public void RequireEnded()
    {
        var hasEnded = _proposals.TrueForAll(static proposal => proposal.Outcome.IsCompleted)
            && _reads.TrueForAll(static read => read.Read.IsCompleted);
        if (!hasEnded && world.Allocations is not { FailuresInEvent: > 1 })
        {
            throw new ViolationException(Rules.CallNotEnded, $"{replica} has failed, and has calls that do not end.");
        }
    }

    /// <summary>Starts a call. Returns null if there was no memory for it. Its outcome is unknown then.</summary>
    private static Task<T>? Try<T>(Func<Task<T>> call)
    {
        try
        {
            using var scope = AllocationFaults.Enter();
            return call();
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    private static bool HasFailed(Task call) => call.Exception?.InnerException is OutOfMemoryException;
}
