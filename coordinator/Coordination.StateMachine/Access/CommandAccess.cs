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
        : permissions is null || IsAllowed(permissions, txn, used: null) ? ApplyError.None
        : ApplyError.PermissionDenied;

    private static bool IsAllowed(UserPermissions user, Command command, LeaseTable leases) => command switch
    {
        PutCommand put => IsAllowed(user, put.Put, used: null) && CanWriteKeysOf(user, put.Put.Lease, leases),
        DeleteRangeCommand delete => IsAllowed(user, delete.Delete, used: null),
        TxnCommand { Txn: { Comparisons.Count: 0, Success: KeyWrites compact, Failure.Count: 0 } } => AreAllowed(user, compact, leases),
        TxnCommand txn => IsAllowedWithLeases(user, txn.Txn, leases),
        LeaseRevokeCommand revoke => CanWriteKeysOf(user, revoke.Id, leases),
        LeaseGrantCommand => true,

        // Compaction, alarms, users and roles are for root.
        _ => false,
    };

    private static bool AreAllowed(UserPermissions user, KeyWrites writes, LeaseTable leases)
    {
        foreach (var write in writes.Items)
        {
            var key = write.Key.Span;
            if (!user.CanRead(key) || !user.CanWrite(key) || (write.IsPut && !CanWriteKeysOf(user, write.Lease, leases)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Checks each lease once, because that takes a step for each permission, and thousands of puts can name it.</summary>
    private static bool IsAllowedWithLeases(UserPermissions user, TxnOperation txn, LeaseTable leases)
    {
        HashSet<long> used = [];
        return IsAllowed(user, txn, used) && used.All(lease => CanWriteKeysOf(user, lease, leases));
    }

    private static bool IsAllowed(UserPermissions user, TxnOperation txn, HashSet<long>? used)
    {
        for (var i = 0; i < txn.Comparisons.Count; i++)
        {
            if (!user.CanRead(txn.Comparisons[i].Range))
            {
                return false;
            }
        }

        return AreAllowed(user, txn.Success, used) && AreAllowed(user, txn.Failure, used);
    }

    private static bool AreAllowed(UserPermissions user, IReadOnlyList<Operation> operations, HashSet<long>? used)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            var operation = operations[i];
            if (!IsAllowed(user, operation, used))
            {
                return false;
            }

            if (operation is PutOperation { Lease: not 0 } put)
            {
                used?.Add(put.Lease);
            }
        }

        return true;
    }

    /// <param name="user">The user.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="used">Receives the leases of a transaction's puts, which the caller checks.</param>
    private static bool IsAllowed(UserPermissions user, Operation operation, HashSet<long>? used) => operation switch
    {
        RangeOperation range => user.CanRead(range.Range),
        PutOperation put => user.CanWrite(put.Key) && (!put.ReturnPrevious || user.CanRead(put.Key)),
        DeleteRangeOperation delete => user.CanWrite(delete.Range) && (!delete.ReturnPrevious || user.CanRead(delete.Range)),
        TxnOperation txn => IsAllowed(user, txn, used),
        _ => false,
    };

    private static bool CanWriteKeysOf(UserPermissions user, long lease, LeaseTable leases) =>
        lease == 0 || !leases.TryFind(lease, out var found) || user.CanWriteAll(found);
}
