using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Leases;

/// <summary>
/// Proposes a leader's own commands for leases: revocations of expired ones, checkpoints, and their removal. Only the replica's loop uses
/// it.
/// </summary>
internal sealed class LeaseProposals(PartitionId partition, PartitionReplicaOptions options)
{
    /// <summary>The revocations per tick, less the entries that are not applied yet. So a slow cluster has time for its clients.</summary>
    private const int RevocationsMax = 1_000;

    /// <summary>The revocations per tick in a busy cluster. By default that is a thousand per second, as in etcd.</summary>
    private const int RevocationsMin = 100;

    /// <summary>The number of deleted keys that count as another revocation.</summary>
    private const int KeysPerRevocation = 10;

    private const int CheckpointsMax = 1_000;

    /// <summary>The checkpoints of inherited leases per tick. Each can make one renewal wait for the log.</summary>
    private const int InheritedCheckpointsMax = 250;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<long> _due = [];
    private readonly long _checkTicks = Math.Max(1, (long)(CheckInterval / options.TickInterval));
    private readonly long _checkpointTicks = Math.Max(1, (long)(options.LeaseCheckpointInterval / options.TickInterval));
    private bool _hasBacklog;

    /// <summary>Called on the leader after one or more ticks.</summary>
    public void OnTick(RaftNode node, Applier applier, long tick, int ticksPassed)
    {
        if (IsDue(_checkTicks) || (_hasBacklog && !applier.IsCorrupt))
        {
            Revoke(node, applier);
        }

        if (applier.IsCorrupt)
        {
            // Checkpoints would be rejected, and renewals would wait for their removal all the same.
            return;
        }

        var leases = applier.Leases;
        Checkpoint(node, leases, leases.TakeCheckpointResets());
        if (CanRemoveCheckpoints(node))
        {
            Checkpoint(node, leases, leases.TakeInheritedCheckpoints(InheritedCheckpointsMax));
            if (options.LeaseCheckpoints && IsDue(_checkpointTicks))
            {
                Checkpoint(node, leases, leases.TakeCheckpoints(options.LeaseCheckpointInterval));
            }
        }

        bool IsDue(long intervalTicks) => tick % intervalTicks < ticksPassed;
    }

    /// <summary>Finds the ids that can belong to a new lease when the next proposal is applied, which must then leave them alone.</summary>
    private static HashSet<long> FindReusedIds(RaftNode node)
    {
        HashSet<long> revoked = [], reused = [];
        foreach (var entry in node.Unapplied.Span)
        {
            switch (entry.Kind == EntryKind.Command ? CommandCodec.Decode(entry.Data) : null)
            {
                case LeaseRevokeCommand revoke:
                    revoked.Add(revoke.Id);
                    break;
                case LeaseGrantCommand grant when revoked.Contains(grant.Id):
                    reused.Add(grant.Id);
                    break;
                default:
                    break;
            }
        }

        return reused;
    }

    private void Revoke(RaftNode node, Applier applier)
    {
        _hasBacklog = applier.Leases.TakeDue(
            _due, Math.Max(RevocationsMin, RevocationsMax - node.Unapplied.Length),
            id => 1 + ((applier.State.FindLeaseKeys(id)?.Count ?? 0) / KeysPerRevocation));
        var fullDisks = _due.Count > 0 && options.Disks is { IsAnyFull: true } ? options.Disks : null;
        var voters = fullDisks is null ? [] : VotersOf(node);
        var isMarked = _due.Count > 0 && options.MarksExpiry?.Invoke() == true;
        var deletedBytes = 0L;
        foreach (var id in _due)
        {
            // A revocation that does not fit on the disk would block the compaction that can make space for it.
            var revocation = isMarked ? LeaseEndMarks.Expire(id) : new LeaseRevokeCommand(id);
            var bytes = fullDisks is null ? 0 : applier.State.EstimateDeletionBytes(revocation);

            // Propose the revocation in the term in which the lease expired. If the leader is replaced, its entry is, too.
            if (fullDisks?.CanDelete(deletedBytes + bytes, voters) != false && TryPropose(node, revocation))
            {
                deletedBytes += bytes;
            }
            else
            {
                applier.Leases.Postpone(id);
            }
        }

        _due.Clear();
    }

    /// <summary>Renewals wait for the removal of a checkpoint, and must continue while a majority's disks are full.</summary>
    private bool CanRemoveCheckpoints(RaftNode node) =>
        options.Disks is not { IsAnyFull: true } disks || disks.HasFreeMajority(VotersOf(node));

    private static ulong[] VotersOf(RaftNode node) => [.. node.Membership.Voters.Select(static voter => voter.Value)];

    private void Checkpoint(RaftNode node, LeaseTimers leases, IReadOnlyList<LeaseRemaining> remaining)
    {
        if (remaining.Count == 0)
        {
            return;
        }

        var reused = FindReusedIds(node);
        foreach (var part in remaining.Where(each => each.Seconds == 0 || !reused.Contains(each.Id)).Chunk(CheckpointsMax))
        {
            if (!TryPropose(node, new LeaseCheckpointCommand(part)))
            {
                leases.Postpone(part);
            }
        }
    }

    private bool TryPropose(RaftNode node, Command command) =>
        node.Propose(EncodedCommand.From(partition, command).Bytes).Status == ProposalStatus.Accepted;
}
