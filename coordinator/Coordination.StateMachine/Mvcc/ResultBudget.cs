using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Limits the keys and values that a request loads, and the work of a read. A short request can name more of them than fit into memory.
/// Not thread-safe.
/// </summary>
public class ResultBudget
{
    /// <summary>The memory of a key in a result and in the response, without the bytes of key and value.</summary>
    internal const int ItemBytes = 256;

    /// <summary>What each additional copy of a key takes, without the bytes of key and value.</summary>
    private const int CopyBytes = 64;

    private long _comparedBytes;

    /// <summary>Gets or sets the limit in bytes.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    /// <summary>Gets the limit for the work, in the unit of <see cref="WriteCost.Steps"/>.</summary>
    public long StepsMax { get; init; } = long.MaxValue;

    /// <summary>Gets the limit for the values that comparisons load. Many readers would create garbage too fast.</summary>
    public long ComparedBytesMax { get; init; } = long.MaxValue;

    /// <summary>Gets how many times each key and value is in memory until the response is sent.</summary>
    public int Copies { get; init; } = 1;

    /// <summary>Gets the work that the request has done.</summary>
    public long Steps { get; private set; }

    /// <summary>Gets the memory that the request has asked for.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets a value that indicates whether the request has asked for more than a limit. Its result is then incomplete.</summary>
    public bool IsExceeded => Bytes > BytesMax || IsOutOfSteps;

    /// <summary>Gets a value that indicates whether the request needs more work than its limits allow.</summary>
    public bool IsOutOfSteps => Steps > StepsMax || _comparedBytes > ComparedBytesMax;

    /// <summary>Estimates the bytes that a write loads, from the index alone. It leaves out sorted, filtered and past ranges.</summary>
    internal static long Estimate(KeyTreeSnapshot index, Operation operation) => operation switch
    {
        PutOperation put when put.ReturnPrevious || put.IgnoreValue => SizeOf(index.Find(put.Key), hasValue: true),
        DeleteRangeOperation { ReturnPrevious: true } delete => Estimate(index, delete.Range, long.MaxValue, hasValues: true),
        RangeOperation { CountOnly: false, Revision: <= 0 } range when RangeReader.IsPlain(range) =>
            Estimate(index, range.Range, range.Limit > 0 ? range.Limit : long.MaxValue, !range.KeysOnly),
        TxnOperation txn => Math.Max(Estimate(index, txn.Success), Estimate(index, txn.Failure)),
        _ => 0,
    };

    /// <summary>Starts to count for the next write.</summary>
    internal void Reset() => (Bytes, Steps, _comparedBytes) = (0, 0, 0);

    /// <summary>Counts a key that is loaded. Returns false if the limit is exceeded.</summary>
    internal bool TryTake(int keyBytes, int valueBytes) => TryTakeAll(1, (long)keyBytes + valueBytes);

    /// <summary>Counts keys before they are loaded. Returns false if the limit is exceeded.</summary>
    internal bool TryTakeAll(long keys, long bytes) => TryAdd((keys * (ItemBytes + ((Copies - 1) * CopyBytes))) + (bytes * Copies));

    /// <summary>Returns whether there is room for temporary memory, which is no part of the result.</summary>
    internal bool HasRoom(long bytes)
    {
        var hasRoom = TryAdd(bytes);
        Bytes -= hasRoom ? bytes : 0;
        return hasRoom;
    }

    /// <summary>Counts work. Returns false if a limit is exceeded.</summary>
    internal bool TrySpend(long steps)
    {
        Steps += steps;
        return !IsExceeded;
    }

    /// <summary>Counts a value before it is loaded for a comparison. Returns false if a limit is exceeded.</summary>
    internal bool TryCompare(int valueBytes)
    {
        _comparedBytes += valueBytes;
        return TrySpend(WriteCost.StepsToLoad(1, valueBytes));
    }

    /// <summary>Called when <see cref="Bytes"/> has passed <see cref="BytesMax"/>. It can raise the limit.</summary>
    protected virtual void Grow()
    {
    }

    private bool TryAdd(long bytes)
    {
        var wasExceeded = IsExceeded;
        Bytes += bytes;
        if (Bytes > BytesMax && !wasExceeded)
        {
            Grow();
        }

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

    internal static long SizeOf(KeyVersion? newest, bool hasValue) =>
        newest is { IsTombstone: false } ? (long)ItemBytes + newest.Key.Length + (hasValue ? newest.ValueLength : 0) : 0;
}
