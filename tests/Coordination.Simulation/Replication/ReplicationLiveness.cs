using Coordination.Raft.Identity;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Checks;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Simulation.Replication;

/// <summary>
/// The liveness phase for production replicas. Alarms are cleared, every call ends, every member of every partition applies a new write of
/// its own client and answers a read, all members reach the same index, watchers receive all events, and leases without renewals end.
/// </summary>
internal sealed class ReplicationLiveness(
    WorldServices world, HostedMachine[] machines, PartitionHistory[] histories, IPartitionOperator[] operators) : ILivenessPhase
{
    private const int TicksBetweenChecks = 5;
    private const int TimeoutsAllowed = 400;
    private const int LeaseSeconds = 10;
    private readonly Dictionary<HostedReplica, Asked> _asked = [];
    private readonly CalmPhase _calm = new(world);
    private long _deadline;

    /// <inheritdoc/>
    public bool IsDone { get; private set; }

    /// <summary>Called when all faults have ended.</summary>
    public void Begin()
    {
        var options = world.Options;
        var timeouts = (long)TimeoutsAllowed * options.Core.ElectionTimeoutTicks * options.TickMicroseconds;
        _deadline = world.Now + timeouts + (LeaseSeconds * 1_000_000L);
        ScheduleCheck();
    }

    /// <inheritdoc/>
    public void Check()
    {
        for (var partition = 0; partition < histories.Length; partition++)
        {
            if (FindMissing(partition) is var (rule, missing))
            {
                if (world.Now > _deadline)
                {
                    throw new ViolationException(rule, $"p{partition}: {missing}");
                }

                ScheduleCheck();
                return;
            }
        }

        if (!_calm.IsOver())
        {
            ScheduleCheck();
            return;
        }

        IsDone = true;
        foreach (var replica in machines.SelectMany(machine => machine.Replicas).Where(static replica => replica.HasKeys))
        {
            world.Checks[replica.Partition].Canonical.Model.Compare(replica.Record, replica);
        }
    }

    private void ScheduleCheck() =>
        world.Schedule(TicksBetweenChecks * world.Options.TickMicroseconds, EventKind.LivenessCheck, -1, -1, null);

    private (string Rule, string Missing)? FindMissing(int partition)
    {
        var history = histories[partition];
        if (machines.FirstOrDefault(static machine => machine.State != NodeState.Up) is { } down)
        {
            return (Rules.NodeDown, $"n{down.Index} is down.");
        }

        if (operators[partition].Converge() is { } difference)
        {
            return (Rules.MembersNotReached, difference);
        }

        var membership = world.Checks[partition].Canonical.Membership;
        if (membership.IsJoint)
        {
            return (Rules.JointNotLeft, $"{membership}");
        }

        // Members that were removed, or never added, may wait forever.
        var replicas = membership.Members.Select(id => machines[(int)id.Value - 1].Find(partition)
            ?? throw new ViolationException(Rules.Recovery, $"p{partition}: member {id} of {membership} has no replica.")).ToList();
        foreach (var replica in replicas.Where(static replica => !replica.IsWitness))
        {
            if (FindMissing(replica) is { } missing)
            {
                return missing;
            }
        }

        foreach (var replica in replicas)
        {
            if (replica.Applied != history.Last)
            {
                return (Rules.ReplicaBehind, $"{replica} has applied {replica.Applied} of {history.Last}.");
            }

            if (replica.Watchers.DescribeLagging() is { } watcher)
            {
                return (Rules.WatcherBehind, watcher);
            }
        }

        if (!world.Options.EndsLeases || history.Leases.Count == 0)
        {
            return null;
        }

        // A client may have raised an alarm after the last write, and alarms reject revocations.
        if (replicas.FirstOrDefault(static replica => !replica.IsWitness && replica.State.Alarms.Count > 0) is { } alarmed)
        {
            ReplicationClients.Disarm(alarmed);
        }

        return (Rules.LeaseNotEnded, $"{history.Leases.Count} leases have not ended.");
    }

    private (string Rule, string Missing)? FindMissing(HostedReplica replica)
    {
        if (!_asked.TryGetValue(replica, out var asked))
        {
            _asked.Add(replica, asked = new Asked(histories[replica.Partition].Last));
        }

        if (replica.Calls.LastApplied <= asked.From)
        {
            if (asked.IsDue(world))
            {
                ReplicationClients.Disarm(replica);
                ReplicationClients.Put(replica);
            }

            return (Rules.NoCommit, $"{replica} does not apply a new write of its client.");
        }

        if (replica.Calls.LastRead < replica.Calls.LastApplied)
        {
            if (asked.IsDue(world))
            {
                replica.Calls.Read(new(KeyRange.Between([], null)));
            }

            return (Rules.ReadNotAnswered, $"{replica} does not answer a read.");
        }

        return replica.Calls.Count > 0 ? (Rules.CallNotEnded, $"{replica} has {replica.Calls.Count} calls that do not end.") : null;
    }

    /// <summary>The requests to a replica in this phase.</summary>
    private sealed class Asked(LogIndex from)
    {
        private long _next;
        private int _repeated;

        public LogIndex From => from;

        /// <summary>Returns whether to send a request again, since the last one may have failed.</summary>
        public bool IsDue(WorldServices world)
        {
            var isDue = world.Now >= _next;
            if (isDue)
            {
                var timeouts = 5L * world.Options.Core.ElectionTimeoutTicks * world.Options.TickMicroseconds;
                _next = world.Now + Math.Min(timeouts, 2 * (long)world.Options.Replica.RequestTimeout.TotalMicroseconds);

                // The operator reads at every second check. A replica that allows one pending read would refuse this one each time if the
                // interval were always an even number of checks.
                _next += _repeated++ % 2 * TicksBetweenChecks * world.Options.TickMicroseconds;
            }

            return isDue;
        }
    }
}
