using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Applications;

/// <summary>The most that a write can cost its application.</summary>
/// <param name="Written">The size of its puts.</param>
/// <param name="Growth">What they add to the existing keys.</param>
/// <param name="IsShared">Whether it puts a key that another application may write, too.</param>
/// <param name="Claimed">The largest reserve of its keys.</param>
/// <param name="Net">The size of its puts, less that of the single keys that it deletes. It is small for a move, as in a queue.</param>
internal readonly record struct WriteSize(long Written, long Growth, bool IsShared, Reserve Claimed, long Net)
{
    private const int SmallBytesMax = 8 << 10;

    /// <summary>Gets the size of its largest put. It stays small when a lock stream merges many acquisitions.</summary>
    public long Largest { get; private init; }

    /// <summary>Gets the reserve that it may use.</summary>
    public Reserve Reserve => Net <= SmallBytesMax ? Claimed : Reserve.None;

    public static WriteSize Of(Operation operation, StoreView view, StoredApplication application)
    {
        switch (operation)
        {
            case PutOperation put:
                var reserve = Reserves.OfPut(put.Key, put.Lease, put.IgnoreLease);
                return OfPut(put.Key, put.IgnoreValue ? null : put.Value.Length, reserve, view, application);
            case TxnOperation txn:
                var (first, second) = (Of(txn.Success, view, application), Of(txn.Failure, view, application));
                return first.Add(second) with
                {
                    Written = Math.Max(first.Written, second.Written),
                    Growth = Math.Max(first.Growth, second.Growth),
                    Net = Math.Max(first.Net, second.Net),
                };
            case DeleteRangeOperation { Range: var range }:
                return new WriteSize(0, 0, false, Reserves.OfDeletion(range.Start), range.IsSingleKey ? -view.MeasureKey(range.Start) : 0);
            default:
                return default;
        }
    }

    private static WriteSize Of(IReadOnlyList<Operation> operations, StoreView view, StoredApplication application)
    {
        WriteSize sum = default;
        if (operations is KeyWrites compact)
        {
            // A deletion's failure branch is empty, so it does not reduce the net size.
            foreach (var write in compact.Items)
            {
                var key = write.Key.Span;
                sum = sum.Add(write.IsPut
                    ? OfPut(key, write.Value.Length, Reserves.OfPut(key, write.Lease, keepsLease: false), view, application)
                    : new WriteSize(0, 0, false, Reserves.OfDeletion(key), 0));
            }

            return sum;
        }

        for (var i = 0; i < operations.Count; i++)
        {
            sum = sum.Add(Of(operations[i], view, application));
        }

        return sum;
    }

    private static WriteSize OfPut(ReadOnlySpan<byte> key, int? valueBytes, Reserve reserve, StoreView view, StoredApplication application)
    {
        var before = view.MeasureKey(key);
        var size = (WriteLedger.KeyOverheadBytes + key.Length + valueBytes) ?? before;
        return new WriteSize(size, Math.Max(0, size - before), application.Shares(key), reserve, size) { Largest = size };
    }

    private WriteSize Add(WriteSize other) => new(
        Written + other.Written, Growth + other.Growth, IsShared || other.IsShared, Claimed > other.Claimed ? Claimed : other.Claimed,
        Net + other.Net)
    {
        Largest = Math.Max(Largest, other.Largest),
    };
}
