using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Applications;

/// <summary>
/// Keeps applications that share no keys away from each other's leases. By etcd's rules alone, anyone could revoke a lease without keys, or
/// attach a key that locks its owner out.
/// </summary>
internal static class ForeignLeases
{
    /// <summary>Checks that a user may revoke a lease, or attach a key to it.</summary>
    /// <param name="home">The replica of partition 0.</param>
    /// <param name="user">The user; null for none.</param>
    /// <param name="lease">The lease.</param>
    /// <exception cref="RefusedException">The lease belongs to another application.</exception>
    public static void Check(PartitionReplica home, string? user, long lease)
    {
        // A user with further roles can share keys through those.
        var access = home.View.Access;
        if (lease != 0 && access.FindApplication(user) is { } own && home.FindLeaseOwner(lease) is { } name && name != own.Name
            && access.Applications.GetValueOrDefault(name) is { } owner && !own.SharesKeysWith(owner)
            && access.FindUser(user!) is { Roles.Count: 1 } && HasOnlyItsRole(access, name))
        {
            throw new RefusedException(Refusals.PermissionDenied);
        }
    }

    /// <summary>Checks the leases of all puts in a write.</summary>
    /// <exception cref="RefusedException">One belongs to another application.</exception>
    public static void Check(PartitionReplica home, string? user, Operation operation)
    {
        if (user is not null && operation is PutOperation put)
        {
            Check(home, user, put.Lease);
        }
        else if (user is not null && operation is TxnOperation { Success: KeyWrites compact, Failure.Count: 0 })
        {
            foreach (var write in compact.Items)
            {
                Check(home, user, write.Lease);
            }
        }
        else if (user is not null && operation is TxnOperation txn)
        {
            for (var i = 0; i < txn.Success.Count + txn.Failure.Count; i++)
            {
                Check(home, user, i < txn.Success.Count ? txn.Success[i] : txn.Failure[i - txn.Success.Count]);
            }
        }
    }

    private static bool HasOnlyItsRole(AccessRules access, string application) => access.Credentials[application]
        .Where(user => CredentialName.FindNumber(application, user.Name) is not null).Max(static user => (int?)user.Roles.Count) == 1;
}
