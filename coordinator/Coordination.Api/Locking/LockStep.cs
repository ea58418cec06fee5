using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>The kinds of <see cref="LockStep"/>.</summary>
internal enum StepKind
{
    Read,
    Confirmation,
    Entry,
    Release,
    Registration,
}

/// <summary>One transaction of an operation. Reads are linearizable, and return only the operation's own key.</summary>
/// <param name="Number">The number of the operation.</param>
/// <param name="Kind">The kind of transaction.</param>
/// <param name="Key">The key that it is about.</param>
/// <param name="Request">The transaction.</param>
/// <param name="Operation">The acquisition or observation; null for other operations.</param>
internal sealed record LockStep(long Number, StepKind Kind, ByteString Key, TxnRequest Request, WaitingOperation? Operation = null)
{
    /// <summary>Gets a value that indicates whether it can share a revision. Readers order registrations by their revisions.</summary>
    public bool CanMerge => Kind is StepKind.Entry or StepKind.Release;

    /// <summary>Gets a value that indicates whether it is an entry whose turn cannot come with the next release.</summary>
    public bool CanWait { get; init; }

    public uint Partition { get; set; }

    /// <summary>Gets its memory: the request, the command, the log entry and a small result.</summary>
    public long Bytes =>
        Kind == StepKind.Confirmation ? 1024 + (2L * Key.Length) : 4096 + (8L * (Key.Length + (Put?.Value.Length ?? 0)));

    /// <summary>Gets the write of an entry or a registration; null for a deletion.</summary>
    public PutRequest? Put => Request.Success[0].RequestPut;

    public static Compare IsCreatedAt(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = revision };

    public static LockStep CreateRead(StepKind kind, WaitingOperation operation, bool needsValue = false) => new(
        operation.Number, kind, operation.RequestKey,
        new() { Success = { new RequestOp { RequestRange = new() { Key = operation.RequestKey, KeysOnly = !needsValue } } } }, operation);

    public static LockStep CreateRelease(long number, ByteString key, long token) =>
        new(number, StepKind.Release, key, When(IsCreatedAt(key, token), new() { RequestDeleteRange = new() { Key = key } }));

    public static LockStep CreateRegistration(long number, RegisterOperation request)
    {
        var write = When(
            new() { Key = request.Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = request.ModRevision },
            request.HasValue
                ? new() { RequestPut = new() { Key = request.Key, Value = request.Value, Lease = request.LeaseId } }
                : new() { RequestDeleteRange = new() { Key = request.Key } });
        write.Failure.Add(new RequestOp { RequestRange = new() { Key = request.Key } });
        return new LockStep(number, StepKind.Registration, request.Key, write);
    }

    public static TxnRequest When(Compare condition, RequestOp write)
    {
        var transaction = new TxnRequest { Compare = { Capacity = 1 }, Success = { Capacity = 1 } };
        transaction.Compare.Add(condition);
        transaction.Success.Add(write);
        return transaction;
    }

    /// <summary>Returns whether two writes need different revisions. With equal tokens, neither entry would wait for the other.</summary>
    public bool ConflictsWith(LockStep other) => Key.Span.SequenceEqual(other.Key.Span)
        || (Operation is Acquisition { Request.Queue: var own } && other.Operation is Acquisition { Request.Queue: var theirs }
            && (Key.Span.StartsWith(theirs.Span) || other.Key.Span.StartsWith(own.Span) || own.Span.SequenceEqual(theirs.Span)));
}
