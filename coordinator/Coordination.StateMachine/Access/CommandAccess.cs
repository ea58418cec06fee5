using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;

namespace Coordination.StateMachine.Access;

/// <summary>
/// Decides whether the caller of a command or transaction may execute it, by etcd's rules: both branches of a transaction count, conditions
/// and requests for previous values need permission to read, and a lease can only be used or revoked by users who may write all its keys.
/// </summary>
internal static class CommandAccess
{
    /// <summary>Checks a command. Commands without a caller that no client can send are steps of the server itself.</summary>
    public static ApplyError Check(AccessRules rules, Command command, LeaseTable leases)
    {
        if (command.Caller is null && command is not (PutCommand or DeleteRangeCommand or TxnCommand))
        {
            return ApplyError.None;
        }

        var error = rules.Identify(command.Caller, out var permissions);
        return error != ApplyError.None || permissions is null || IsAllowed(permissions, command, leases)
            ? error
            : ApplyError.PermissionDenied;
    }

    /// <summary>Checks a transaction that only reads.</summary>
    public static ApplyError Check(AccessRules rules, CommandCaller? caller, TxnOperation txn) =>
        rules.Identify(caller, out var permissions) is var error and not ApplyError.None ? error
        : permissions is null || IsAllowed(permissions, txn, leases: null) ? ApplyError.None
        : ApplyError.PermissionDenied;

    private static bool IsAllowed(UserPermissions user, Command command, LeaseTable leases) => command switch
    {
        PutCommand put => IsAllowed(user, put.Put, leases),
        DeleteRangeCommand delete => IsAllowed(user, delete.Delete, leases),
        TxnCommand txn => IsAllowed(user, txn.Txn, leases),
        LeaseRevokeCommand revoke => CanWriteKeysOf(user, revoke.Id, leases),
        LeaseGrantCommand => true,

        // Compaction, alarms, users and roles are for root.
        _ => false,
    };

    private static bool IsAllowed(UserPermissions user, TxnOperation txn, LeaseTable? leases)
    {
        foreach (var comparison in txn.Comparisons)
        {
            if (!user.CanRead(comparison.Range))
            {
                return false;
            }
        }

        return AreAllowed(user, txn.Success, leases) && AreAllowed(user, txn.Failure, leases);
    }

    private static bool AreAllowed(UserPermissions user, IReadOnlyList<Operation> operations, LeaseTable? leases)
    {
        foreach (var operation in operations)
        {
            if (!IsAllowed(user, operation, leases))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsAllowed(UserPermissions user, Operation operation, LeaseTable? leases) => operation switch
    {
        RangeOperation range => user.CanRead(range.Range),
        PutOperation put => user.CanWrite(put.Key) && (!put.ReturnPrevious || user.CanRead(put.Key))
            && CanWriteKeysOf(user, put.Lease, leases),
        DeleteRangeOperation delete => user.CanWrite(delete.Range) && (!delete.ReturnPrevious || user.CanRead(delete.Range)),
        TxnOperation txn => IsAllowed(user, txn, leases),
        _ => false,
    };

    /// <param name="user">The user.</param>
    /// <param name="lease">The lease; 0 for none.</param>
    /// <param name="leases">All leases; null for requests that only read, which use none.</param>
    private static bool CanWriteKeysOf(UserPermissions user, long lease, LeaseTable? leases) =>
        lease == 0 || leases is null || !leases.TryFind(lease, out var found) || user.CanWriteAll(found);
}
