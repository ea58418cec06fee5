using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Limits the keys and values that a write loads. A short request can name more of them than fit into memory, and every replica applies it.
/// Not thread-safe.
/// </summary>
internal sealed class ResultBudget
{
    /// <summary>The memory of a key in a result and in the response, without the bytes of key and value.</summary>
    private const int ItemBytes = 256;

    private long _bytes;

    /// <summary>Gets or sets the limit in bytes.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    /// <summary>Gets a value that indicates whether the current write has asked for more than the limit.</summary>
    public bool IsExceeded => _bytes > BytesMax;

    /// <summary>Estimates the bytes that a write loads, from the index alone. It leaves out sorted, filtered and past ranges.</summary>
    public static long Estimate(KeyTreeSnapshot index, Operation operation) => operation switch
    {
        PutOperation put when put.ReturnPrevious || put.IgnoreValue => SizeOf(index.Find(put.Key), hasValue: true),
        DeleteRangeOperation { ReturnPrevious: true } delete => Estimate(index, delete.Range, long.MaxValue, hasValues: true),
        RangeOperation { CountOnly: false, Revision: <= 0 } range when RangeReader.IsPlain(range) =>
            Estimate(index, range.Range, range.Limit > 0 ? range.Limit : long.MaxValue, !range.KeysOnly),
        TxnOperation txn => Math.Max(Estimate(index, txn.Success), Estimate(index, txn.Failure)),
        _ => 0,
    };

    /// <summary>Starts to count for the next write.</summary>
    public void Reset() => _bytes = 0;

    /// <summary>Counts a key that is loaded. Returns false if the limit is exceeded.</summary>
    public bool TryTake(int keyBytes, int valueBytes)
    {
        _bytes += (long)ItemBytes + keyBytes + valueBytes;
        return !IsExceeded;
    }

    private static long Estimate(KeyTreeSnapshot index, IReadOnlyList<Operation> operations)
    {
        var bytes = 0L;
        for (var i = 0; i < operations.Count; i++)
        {
            bytes += Estimate(index, operations[i]);
        }

        return bytes;
    }

    private static long Estimate(KeyTreeSnapshot index, KeyRange range, long keysMax, bool hasValues)
    {
        var (bytes, keys) = (0L, 0L);
        var cursor = index.Scan(range);
        while (keys < keysMax && cursor.MoveNext())
        {
            keys += cursor.Current.IsTombstone ? 0 : 1;
            bytes += SizeOf(cursor.Current, hasValues);
        }

        return bytes;
    }

    private static long SizeOf(KeyVersion? newest, bool hasValue) =>
        newest is { IsTombstone: false } ? (long)ItemBytes + newest.Key.Length + (hasValue ? newest.ValueLength : 0) : 0;
}
