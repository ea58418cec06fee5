using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.V1;
using Coordination.Replication.Waiting;
using Grpc.Core;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>The acquisitions and observations of a <see cref="LockStreamServer"/>, and its unsent events. Not thread-safe.</summary>
internal sealed class OpenOperations(IStreamWaiters waiters)
{
    /// <summary>A smaller table keeps its size, because a busy stream empties it all the time.</summary>
    private const int KeptCapacityMax = 256;

    private Dictionary<long, WaitingOperation> _open = [];

    public Queue<LockEvent> Events { get; } = new();

    public bool IsEmpty => _open.Count == 0;

    public long Bytes { get; private set; }

    public WaitingOperation? Find(long number) => _open.TryGetValue(number, out var found) ? found : null;

    public void Add(WaitingOperation operation)
    {
        _open.Add(operation.Number, operation);
        Bytes += operation.Bytes;
    }

    /// <summary>Returns the state of an operation, and lets it wait for the next; null if that is unknown or it has failed.</summary>
    public WaiterState? Check(WaitingOperation operation)
    {
        try
        {
            operation.IsWaiting = true;
            var state = waiters.Check(operation);
            operation.Revision = Math.Max(operation.Revision, state?.Revision ?? 0);
            return state;
        }
        catch (RpcException refusal)
        {
            Fail(operation.Number, refusal.Status);
            return null;
        }
    }

    public void StopWaiting(WaitingOperation operation)
    {
        operation.IsWaiting = false;
        waiters.Remove(operation);
    }

    /// <summary>Adds an event, whose other fields the caller can set.</summary>
    public LockEvent Report(long number, Kind kind, long token = 0)
    {
        var report = new LockEvent { Number = number, Kind = kind, FencingToken = token };
        Events.Enqueue(report);
        return report;
    }

    public void Fail(long number, Status status)
    {
        var failure = Report(number, Kind.Failed, Find(number)?.Token ?? 0);
        (failure.Code, failure.Message) = ((int)status.StatusCode, status.Detail);
        End(number);
    }

    /// <summary>Ends an operation without an event. Ignores unknown numbers.</summary>
    public void End(long number)
    {
        if (Find(number) is { } operation)
        {
            operation.HasEnded = true;
            StopWaiting(operation);
            _open.Remove(number);
            Bytes -= operation.Bytes;
            _open = _open.Capacity > KeptCapacityMax ? Tables.Shrink(_open) : _open;
        }
    }

    /// <summary>Removes all operations from the member's tables.</summary>
    public void StopWaiting()
    {
        foreach (var (_, operation) in _open)
        {
            StopWaiting(operation);
        }
    }
}
