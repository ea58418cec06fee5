using Coordination.Api.Access;
using Coordination.Api.Local;
using Coordination.Replication.Waiting;

namespace Coordination.Api.Locking.Waiters;

/// <summary>
/// Passes the operations of one lock stream to the member's tables. An operation that no table can serve gets a
/// <see cref="FallbackWait"/>. So does one whose user may not read its keys, which then fails with the store's error.
/// </summary>
internal sealed class StreamWaiters(WaiterTables tables, LocalClients clients, Caller caller, Action<WaitingOperation> wake)
    : IStreamWaiters
{
    private Dictionary<WaitingOperation, FallbackWait> _fallbacks = [];

    public long Bytes => (long)_fallbacks.Count * FallbackWait.Bytes;

    public bool CanRead(WaitingOperation operation) => IsPermitted(operation) && tables.IsInOnePartition(operation);

    public bool IsBehindWaiter(WaitingOperation operation) => tables.Find(operation)?.HasWaiters(operation.Queue!) == true;

    public WaiterState? Check(WaitingOperation operation)
    {
        if (IsPermitted(operation) && tables.Find(operation) is { } table && table.Check(operation, out var state))
        {
            EndFallback(operation);
            return state;
        }

        operation.Table?.Remove(operation);
        var known = _fallbacks.GetValueOrDefault(operation);
        if (known?.Revision >= operation.Revision)
        {
            return known.Take();
        }

        // A confirmation has raised the revision, so the old watch may be stuck. The new wait takes its position before it ends.
        var wait = new FallbackWait((caller.User is { } user ? clients.Get(user) : clients.Anonymous).Root, operation);
        using (known)
        {
            (_fallbacks[operation] = wait).Start(isQueued: operation is Acquisition { IsQueued: true });
        }

        return null;
    }

    public void Remove(WaitingOperation operation)
    {
        operation.Table?.Remove(operation);
        EndFallback(operation);
    }

    public void Wake(WaitingOperation operation) => wake(operation);

    private bool IsPermitted(WaitingOperation operation) => caller.CanRead(operation.Key.Span) && (operation.Queue is not { } queue
        || (caller.CanRead(queue.Keys) && (queue.DelayMarker.IsEmpty || caller.CanRead(queue.DelayMarker.Span))));

    private void EndFallback(WaitingOperation operation)
    {
        if (_fallbacks.Count > 0 && _fallbacks.Remove(operation, out var wait))
        {
            wait.Dispose();
            _fallbacks = Tables.Shrink(_fallbacks);
        }
    }
}
