using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine;

/// <summary>
/// Estimates what a command adds to the store beyond its own bytes. A short one can add much: a tombstone has the name of its key again,
/// and a put with <c>ignore_value</c> the value. The results are upper bounds. For the applying thread.
/// </summary>
internal readonly struct StoredBytes(KeyTree index, LeaseTable leases)
{
    /// <summary>The size of a change in the store, without its key and value.</summary>
    public const int RecordBytes = 64;

    /// <summary>Returns the size of the tombstones for all existing keys.</summary>
    public long OfAllDeletions() => index.LiveKeyBytes + (index.View().LiveCount * RecordBytes);

    /// <summary>Returns the size of the tombstones of a command.</summary>
    public long OfDeletions(Command command) => command switch
    {
        DeleteRangeCommand delete => OfDeletions(delete.Delete.Range),

        // Ranges can overlap, and delete each key only once.
        TxnCommand txn => Math.Min(Sum(txn.Txn, ofDeletions: true), OfAllDeletions()),
        LeaseRevokeCommand revoke => OfLease(revoke.Id),
        LeaseEndCommand end => OfLease(end.Lease),
        LeaseShadowCommand shadow when leases.TryFind(shadow.Lease, out var earlier) && earlier.Stored.Incarnation != shadow.Incarnation =>
            OfLease(shadow.Lease),
        DelegatePrefixCommand move => OfDeletions(KeyRange.OfPrefix(move.Prefix)),
        _ => 0,
    };

    /// <summary>Returns the size of a command's puts, without the keys and values that it contains.</summary>
    public long OfPuts(Command command) => command switch
    {
        PutCommand put => Sum(put.Put, ofDeletions: false),
        TxnCommand txn => Sum(txn.Txn, ofDeletions: false),
        _ => 0,
    };

    private long Sum(Operation operation, bool ofDeletions) => operation switch
    {
        DeleteRangeOperation delete when ofDeletions => OfDeletions(delete.Range),
        PutOperation put when !ofDeletions => RecordBytes + (put.IgnoreValue ? index.View().Find(put.Key)?.ValueLength ?? 0 : 0),
        TxnOperation txn => Math.Max(Sum(txn.Success, ofDeletions), Sum(txn.Failure, ofDeletions)),
        _ => 0,
    };

    private long Sum(IReadOnlyList<Operation> operations, bool ofDeletions)
    {
        var bytes = 0L;
        for (var i = 0; i < operations.Count; i++)
        {
            bytes += Sum(operations[i], ofDeletions);
        }

        return bytes;
    }

    private long OfLease(long id) => leases.TryFind(id, out var lease) ? lease.KeyBytes + ((long)lease.Keys.Count * RecordBytes) : 0;

    private long OfDeletions(KeyRange range)
    {
        var bytes = 0L;
        var cursor = index.View().Scan(range);
        while (cursor.MoveNext())
        {
            bytes += cursor.Current.IsTombstone ? 0 : cursor.Current.Key.Length + RecordBytes;
        }

        return bytes;
    }
}
