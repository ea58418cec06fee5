using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Store;

namespace Coordination.Simulation.Replication.Checks;

/// <summary>
/// Checks leases. A leader may revoke an expired lease only after its time has passed on the leader's clock. The time starts with the
/// latest of its grant, its last renewal there, and the start of the leadership, which gives every lease its full time and an election
/// timeout more. A machine that leads again can resume its timer if the lease has had a checkpoint ever since.
/// </summary>
internal sealed class LeaseChecker(WorldServices world, StoreModel model, IReadOnlyList<Machine> machines)
{
    private readonly Dictionary<long, GrantedLease> _leases = [];
    private readonly Dictionary<Term, Leadership> _leaderships = [];
    private readonly Dictionary<(LogIndex Index, Term Term), string> _early = [];

    /// <summary>Gets the number of leases.</summary>
    public int Count => _leases.Count;

    /// <summary>Called when a machine became the leader.</summary>
    public void OnElected(Machine machine, Term term) => _leaderships[term] = new Leadership(machine.Index, world.Now);

    /// <summary>Called when a leader itself proposes a command.</summary>
    public void OnProposed(Machine writer, Entry entry)
    {
        if (CommandCodec.Decode(entry.Data) is not LeaseRevokeCommand revoke
            || !_leases.TryGetValue(revoke.Id, out var lease)
            || !_leaderships.TryGetValue(entry.Term, out var leadership))
        {
            return;
        }

        var leader = machines[leadership.Machine];
        var since = Math.Min(lease.CheckpointedSince ?? ulong.MaxValue, entry.Term.Value);
        var due = _leaderships.Where(each => each.Value.Machine == leader.Index && each.Key.Value >= since && each.Key <= entry.Term)
            .Min(each => DueAt(revoke.Id, lease, each.Value, leader));
        var now = SimulatedClock.At(world, leader, world.Now);
        if (now < due)
        {
            _early[(entry.Index, entry.Term)] =
                $"n{leader.Index} revokes lease {revoke.Id} at {entry.Index}@{entry.Term} (written by n{writer.Index}) {due - now} us "
                + "early.";
        }
    }

    /// <summary>Called when an entry is committed.</summary>
    public void OnCommitted(LogIndex index, Term term)
    {
        if (_leaderships.TryGetValue(term, out var leadership))
        {
            leadership.Inherited ??= model.MomentAt(index).Leases;
        }

        if (_early.Remove((index, term), out var early))
        {
            throw new ViolationException(Rules.LeaseTime, early);
        }

        if (model.ResultAt(index).Error != ApplyError.None)
        {
            return;
        }

        switch (model.CommandAt(index))
        {
            case LeaseGrantCommand grant:
                _leases[grant.Id] = new GrantedLease(grant.TtlSeconds, world.Now);
                break;
            case LeaseRevokeCommand revoke:
                _leases.Remove(revoke.Id);
                break;
            case LeaseCheckpointCommand checkpoint:
                foreach (var remaining in checkpoint.Remaining)
                {
                    if (_leases.TryGetValue(remaining.Id, out var lease))
                    {
                        lease.CheckpointedSince = remaining.Seconds == 0 ? null : lease.CheckpointedSince ?? term.Value;
                    }
                }

                break;
        }
    }

    /// <summary>Called when a leader renewed a lease that was requested at a time.</summary>
    public void OnRenewed(Machine machine, long id, long asked)
    {
        if (_leases.TryGetValue(id, out var lease) && asked >= lease.GrantedAt)
        {
            lease.Renewals[machine.Index] = Math.Max(asked, lease.Renewals.GetValueOrDefault(machine.Index));
        }
    }

    /// <summary>Returns the earliest expiry of a lease on the leader's clock.</summary>
    private long DueAt(long id, GrantedLease lease, Leadership leadership, Machine leader)
    {
        var ttl = lease.TtlSeconds * 1_000_000;
        var due = SimulatedClock.At(world, leader, lease.GrantedAt) + ttl;
        if (leadership.Since > lease.GrantedAt)
        {
            var left = (leadership.Inherited?.GetValueOrDefault(id).RemainingSeconds ?? 0) * 1_000_000;
            var extension = world.Options.Core.ElectionTimeoutTicks * (long)world.Options.TickMicroseconds;
            due = SimulatedClock.At(world, leader, leadership.Since) + (left > 0 ? left : ttl) + extension;
        }

        if (lease.Renewals.TryGetValue(leader.Index, out var renewed) && renewed >= leadership.Since)
        {
            // As in etcd, a renewal also ends the additional time: its holder has reached the new leader.
            due = SimulatedClock.At(world, leader, renewed) + ttl;
        }

        return due;
    }

    private sealed class GrantedLease(long ttlSeconds, long grantedAt)
    {
        public long TtlSeconds => ttlSeconds;

        public long GrantedAt => grantedAt;

        /// <summary>Gets or sets the term of the first checkpoint after the last removal of one.</summary>
        public ulong? CheckpointedSince { get; set; }

        public SortedDictionary<int, long> Renewals { get; } = [];
    }

    private sealed class Leadership(int machine, long since)
    {
        public int Machine => machine;

        public long Since => since;

        public IReadOnlyDictionary<long, StoredLease>? Inherited { get; set; }
    }
}
