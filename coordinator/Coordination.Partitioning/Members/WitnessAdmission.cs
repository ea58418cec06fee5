using Coordination.Partitioning.Requests;
using Coordination.Replication;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Makes new members witnesses when they ask for it at their first start. Until then, the group has them as learners with data, because
/// etcd's request for a new member does not mention witnesses. Thread-safe.
/// </summary>
internal sealed class WitnessAdmission(ClusterMembers members, TimeProvider time)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private volatile PartitionReplica? _replica;

    /// <summary>Accepts requests from now on.</summary>
    /// <param name="replica">The replica of partition 0.</param>
    public void Attach(PartitionReplica replica) => _replica = replica;

    /// <summary>Completes when the group has the member as a witness. It must not start before. Can be repeated.</summary>
    /// <exception cref="RefusedException">The member cannot be a witness, or the cluster cannot change now.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The change can still happen.</exception>
    public async Task AdmitAsync(ulong member, CancellationToken cancellationToken)
    {
        var replica = _replica ?? throw new RefusedException(Refusals.NoLeader);
        if (replica.GetMembers() is var known && known.Voters.Contains(member) && !known.Witnesses.Contains(member))
        {
            throw new RefusedException(MemberRefusals.NoWitness("it has run with data before"));
        }

        await new MemberEditor(replica, members).SetWitnessAsync(member).WaitAsync(cancellationToken).ConfigureAwait(false);
        while (replica.GetMembers() is var group && !(group.IsCommitted && group.Witnesses.Contains(member)))
        {
            await Task.Delay(LookInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
