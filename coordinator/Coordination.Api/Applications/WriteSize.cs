using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Applications;

/// <summary>The most that a write can cost its application.</summary>
/// <param name="Written">The size of its puts.</param>
/// <param name="Growth">What they add to the existing keys.</param>
/// <param name="IsShared">Whether it puts a key that another application may write, too.</param>
/// <param name="HasLeaseOrDeletion">Whether it attaches a key to a lease, or deletes one.</param>
internal readonly record struct WriteSize(long Written, long Growth, bool IsShared, bool HasLeaseOrDeletion)
{
    private const int SmallBytesMax = 8 << 10;

    /// <summary>Gets a value that indicates whether it may use the reserve, as the writes of locks and registrations do.</summary>
    public bool UsesReserve => HasLeaseOrDeletion && Written <= SmallBytesMax;

    public static WriteSize Of(Operation operation, StoreView view, StoredApplication application)
    {
        switch (operation)
        {
            case PutOperation put:
                var before = view.MeasureKey(put.Key);
                var size = put.IgnoreValue ? before : WriteLedger.KeyOverheadBytes + put.Key.Length + put.Value.Length;
                return new WriteSize(size, Math.Max(0, size - before), application.Shares(put.Key), put.Lease != 0 || put.IgnoreLease);
            case TxnOperation txn:
                var (first, second) = (Of(txn.Success, view, application), Of(txn.Failure, view, application));
                return first.Add(second) with
                {
                    Written = Math.Max(first.Written, second.Written),
                    Growth = Math.Max(first.Growth, second.Growth),
                };
            default:
                return new WriteSize(0, 0, false, operation is DeleteRangeOperation);
        }
    }

    private static WriteSize Of(IReadOnlyList<Operation> operations, StoreView view, StoredApplication application)
    {
        WriteSize sum = default;
        for (var i = 0; i < operations.Count; i++)
        {
            sum = sum.Add(Of(operations[i], view, application));
        }

        return sum;
    }

    private WriteSize Add(WriteSize other) =>
        new(Written + other.Written, Growth + other.Growth, IsShared || other.IsShared, HasLeaseOrDeletion || other.HasLeaseOrDeletion);
}
