using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Mvcc;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>One waiter or holder of a stream, and the transactions for it. It has a queue until this stream has granted it.</summary>
internal sealed class Acquisition : WaitingOperation
{
    private bool _hasEntered;

    public Acquisition(long number, AcquireOperation request, IStreamWaiters waiters)
        : base(number, request.Key, waiters)
    {
        (Request, Token, Bytes) = (request, request.FencingToken, 1024 + (3L * request.CalculateSize()));
        Queue = WaiterTables.Describe(request.Queue.Span, request.Permits, request.CountsAllKeys, request.DelayMarker.Memory);
    }

    public AcquireOperation Request { get; }

    public override long Bytes { get; }

    /// <summary>Gets or sets a value that indicates whether the client knows that it waits.</summary>
    public bool IsQueued { get; set; }

    /// <summary>Gets or sets a value that indicates whether its revision includes all writes that ended before its request.</summary>
    public bool HasRead { get; set; }

    private ByteString QueueEnd => UnsafeByteOperations.UnsafeWrap(Queue!.Keys.End);

    /// <summary>Returns whether the state of its key shows that it is still in its queue.</summary>
    public bool IsHeldIn(KeyState key) => key.CreateRevision == Token && key.Lease != 0;

    /// <summary>Returns the write that creates the key.</summary>
    public LockStep CreateEntry(bool canWait)
    {
        var entry = new LockStep(Number, StepKind.Entry, Request.Key, this) { CanWait = canWait };

        // A try that loses a race should write nothing. Other keys with a lease also fail this condition, so it is used only once.
        if (Request is { IsTry: true, Permits: 1 } && !_hasEntered)
        {
            entry.Request.Compare.Add(
                new Compare { Key = Request.Queue, RangeEnd = QueueEnd, Target = Compare.Types.CompareTarget.Lease, Lease = 0 });
        }

        if (!Request.Fence.IsEmpty)
        {
            entry.Request.Compare.Add(LockStep.IsCreatedAt(Request.Fence, 0));
        }

        if (!Request.Fence.IsEmpty && Request.IsRetry)
        {
            entry.Request.Success.Add(LockStep.Put(Request.Fence, ByteString.Empty, Request.LeaseId));
            entry.Request.Failure.Add(LockStep.Put(Request.Fence, ByteString.Empty, Request.LeaseId));
        }

        _hasEntered = true;
        return entry;
    }

    /// <summary>Returns the read of its key. The value identifies an earlier attempt.</summary>
    public LockStep CreateRead() => NameQueue(LockStep.CreateRead(StepKind.Read, this, needsValue: Token == 0));

    /// <summary>Adds the queue and the delay marker to a step, so that the store checks their permissions and their partition.</summary>
    public LockStep NameQueue(LockStep step)
    {
        step.Request.Failure.Add(new RequestOp { RequestRange = new() { Key = Request.Queue, RangeEnd = QueueEnd, CountOnly = true } });
        if (!Request.DelayMarker.IsEmpty)
        {
            step.Request.Failure.Add(new RequestOp { RequestRange = new() { Key = Request.DelayMarker, CountOnly = true } });
        }

        return step;
    }
}
