using System.Text;
using Coordination.Recipes;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Applications;

/// <summary>The most that a write can cost its application.</summary>
/// <param name="Written">The size of its puts.</param>
/// <param name="Growth">What they add to the existing keys.</param>
/// <param name="IsShared">Whether it puts a key that another application may write, too.</param>
/// <param name="HasLeaseOrDeletion">Whether it attaches a key to a lease, or deletes one.</param>
/// <param name="Net">The size of its puts, less that of the single keys that it deletes. It is small for a move, as in a queue.</param>
internal readonly record struct WriteSize(long Written, long Growth, bool IsShared, bool HasLeaseOrDeletion, long Net)
{
    private const int SmallBytesMax = 8 << 10;

    private static readonly byte[] DelaySuffix = Encoding.UTF8.GetBytes(WaiterKeys.DelaySuffix);

    /// <summary>Gets the size of its largest put. It stays small when a lock stream merges many acquisitions.</summary>
    public long Largest { get; private init; }

    /// <summary>Gets a value that indicates whether it may use the reserve, as the writes of locks and consumers do.</summary>
    public bool UsesReserve => HasLeaseOrDeletion && Net <= SmallBytesMax;

    public static WriteSize Of(Operation operation, StoreView view, StoredApplication application)
    {
        switch (operation)
        {
            case PutOperation put:
                return OfPut(put.Key, put.IgnoreValue ? null : put.Value.Length, put.Lease != 0 || put.IgnoreLease, view, application);
            case TxnOperation txn:
                var (first, second) = (Of(txn.Success, view, application), Of(txn.Failure, view, application));
                return first.Add(second) with
                {
                    Written = Math.Max(first.Written, second.Written),
                    Growth = Math.Max(first.Growth, second.Growth),
                    Net = Math.Max(first.Net, second.Net),
                };
            case DeleteRangeOperation { Range: var range }:
                return new WriteSize(0, 0, false, true, range.IsSingleKey ? -view.MeasureKey(range.Start) : 0);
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
                sum = sum.Add(write.IsPut
                    ? OfPut(write.Key.Span, write.Value.Length, write.Lease != 0, view, application)
                    : new WriteSize(0, 0, false, true, 0));
            }

            return sum;
        }

        for (var i = 0; i < operations.Count; i++)
        {
            sum = sum.Add(Of(operations[i], view, application));
        }

        return sum;
    }

    private static WriteSize OfPut(ReadOnlySpan<byte> key, int? valueBytes, bool hasLease, StoreView view, StoredApplication application)
    {
        var before = view.MeasureKey(key);
        var size = (WriteLedger.KeyOverheadBytes + key.Length + valueBytes) ?? before;

        // The marker of a lock delay gets its lease later.
        var isLeased = hasLease || key.EndsWith(DelaySuffix);
        return new WriteSize(size, Math.Max(0, size - before), application.Shares(key), isLeased, size) { Largest = size };
    }

    private WriteSize Add(WriteSize other) => new(
        Written + other.Written, Growth + other.Growth, IsShared || other.IsShared, HasLeaseOrDeletion || other.HasLeaseOrDeletion,
        Net + other.Net)
    {
        Largest = Math.Max(Largest, other.Largest),
    };
}
