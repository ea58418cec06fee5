using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Leases;

/// <summary>Applies the commands for leases. <see cref="PartitionState"/> calls it on the applying thread.</summary>
internal sealed class LeaseExecutor(MvccWriter writer, LeaseTable leases, RevocationTable revocations, StateChanges changes)
{
    /// <summary>Creates a lease.</summary>
    /// <param name="grant">The command.</param>
    /// <param name="index">The index of the log entry, which becomes the incarnation.</param>
    public ApplyResult Grant(LeaseGrantCommand grant, ulong index)
    {
        // The id is in use while other partitions may have keys of the previous lease, which would look like keys of the new one.
        if (leases.Exists(grant.Id) || revocations.IsPending(grant.Id))
        {
            return ApplyResult.Refused(ApplyError.LeaseExists);
        }

        if (grant.Owner is { } owner && leases.CountOf(owner.Application) >= owner.LeasesMax)
        {
            return ApplyResult.Refused(ApplyError.TooManyLeases);
        }

        leases.Add(new StoredLease(grant.Id, grant.TtlSeconds, 0, index) { Owner = grant.Owner?.Application }, changes);
        return ApplyResult.Done(null);
    }

    /// <summary>Revokes a lease in its home partition.</summary>
    /// <param name="revoke">The command.</param>
    /// <param name="index">
    /// The index of the log entry. It is the token of the revocation if other partitions have keys of the lease.
    /// </param>
    public ApplyResult Revoke(LeaseRevokeCommand revoke, ulong index)
    {
        if (!leases.TryFind(revoke.Id, out var lease) || lease.Stored.IsShadow)
        {
            return ApplyResult.Refused(ApplyError.LeaseNotFound);
        }

        End(lease);
        if (!lease.Stored.Partitions.IsEmpty)
        {
            revocations.Add(new PendingRevocation(lease.Id, lease.Stored.Incarnation, index, lease.Stored.Partitions));
        }

        return ApplyResult.Done(null);
    }

    public ApplyResult Checkpoint(LeaseCheckpointCommand checkpoint)
    {
        foreach (var remaining in checkpoint.Remaining)
        {
            if (leases.TryFind(remaining.Id, out var lease) && !lease.Stored.IsShadow)
            {
                leases.Replace(lease.Stored with { RemainingSeconds = remaining.Seconds }, changes);
            }
        }

        return ApplyResult.Done(null);
    }

    /// <summary>Applies a command for a lease whose keys are in several partitions.</summary>
    /// <param name="command">The command.</param>
    /// <param name="index">The index of the log entry.</param>
    /// <param name="phase">The phase of the partition.</param>
    public ApplyResult Apply(SharedLeaseCommand command, ulong index, PartitionPhase phase)
    {
        if (phase != PartitionPhase.Serving)
        {
            // A retired partition gets no new keys. Lease ids stay in use until its remaining keys have moved to the parent.
            return command is LeaseEndCommand end && phase == PartitionPhase.Retired && !HasKeys(end.Lease)
                ? ApplyResult.Done(null)
                : ApplyResult.Refused(ApplyError.WrongPartition);
        }

        return command switch
        {
            LeaseAttachCommand attach => Attach(attach, index),
            LeaseShadowCommand shadow => Shadow(shadow),
            LeaseEndCommand ending => End(ending),
            RevocationsFinishedCommand finished => Finish(finished),
            _ => throw new InvariantViolationException($"A {command.GetType().Name} cannot be applied."),
        };
    }

    private bool HasKeys(long id) => leases.TryFind(id, out var lease) && lease.Keys.Count > 0;

    private ApplyResult Attach(LeaseAttachCommand attach, ulong index)
    {
        if (!leases.TryFind(attach.Lease, out var lease) || lease.Stored.IsShadow)
        {
            return ApplyResult.Refused(ApplyError.LeaseNotFound);
        }

        leases.Attach(attach.Lease, attach.Partition, changes);
        return ApplyResult.Done(new LeaseAttachResult(lease.Stored.Incarnation, index));
    }

    private ApplyResult Shadow(LeaseShadowCommand shadow)
    {
        if (shadow.Token < revocations.Watermark)
        {
            return ApplyResult.Refused(ApplyError.LeaseSuperseded);
        }

        if (leases.TryFind(shadow.Lease, out var existing))
        {
            if (!existing.Stored.IsShadow)
            {
                return ApplyResult.Refused(ApplyError.LeaseExists);
            }

            if (existing.Stored.Incarnation == 0)
            {
                // The shadow was created for moved keys, which do not contain the incarnation. It must be this lease, since an id is not
                // granted again while any partition has keys of it.
                leases.Replace(existing.Stored with { Incarnation = shadow.Incarnation }, changes);
                return ApplyResult.Done(null);
            }

            if (existing.Stored.Incarnation >= shadow.Incarnation)
            {
                return existing.Stored.Incarnation == shadow.Incarnation
                    ? ApplyResult.Done(null)
                    : ApplyResult.Refused(ApplyError.LeaseSuperseded);
            }

            End(existing);
        }

        leases.Add(new StoredLease(shadow.Lease, 0, 0, shadow.Incarnation, IsShadow: true), changes);
        return ApplyResult.Done(null);
    }

    private ApplyResult End(LeaseEndCommand end)
    {
        if (leases.TryFind(end.Lease, out var lease)
            && lease.Stored.IsShadow
            && (lease.Stored.Incarnation == end.Incarnation || lease.Stored.Incarnation == 0))
        {
            End(lease);
        }

        revocations.Raise(end.Token);
        return ApplyResult.Done(null);
    }

    private ApplyResult Finish(RevocationsFinishedCommand command)
    {
        foreach (var finished in command.Finished)
        {
            revocations.Finish(finished);
        }

        return ApplyResult.Done(null);
    }

    /// <summary>Deletes the keys of a lease, and the lease.</summary>
    private void End(Lease lease)
    {
        foreach (var key in lease.Keys.ToList())
        {
            var existing = writer.FindExisting(key);
            Invariant.Check(existing is not null, $"A key of lease {lease.Id} does not exist.");
            Invariant.Check(existing.Lease == lease.Id, $"A key of lease {lease.Id} is attached to lease {existing.Lease}.");
            writer.Delete(existing);
        }

        leases.Remove(lease.Id, changes);
    }
}
