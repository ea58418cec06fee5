using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>The kinds of <see cref="LockStep"/>.</summary>
internal enum StepKind : byte
{
    Read,
    Confirmation,
    Entry,
    Release,
    Registration,
}

/// <summary>One transaction of an operation. Reads are linearizable, and return only the operation's own key.</summary>
/// <param name="number">The number of the operation.</param>
/// <param name="kind">The kind of transaction.</param>
/// <param name="key">The key that it is about.</param>
/// <param name="operation">The acquisition or observation; null for other operations.</param>
internal sealed class LockStep(long number, StepKind kind, ByteString key, WaitingOperation? operation = null)
{
    private TxnRequest? _request;

    public long Number => number;

    public StepKind Kind => kind;

    public ByteString Key => key;

    public WaitingOperation? Operation => operation;

    /// <summary>Gets the transaction. That of an entry or a release is built on first use, and can then be extended.</summary>
    public TxnRequest Request
    {
        get => _request ??= When(
            IsCreatedAt(key, Token),
            Entry is { } entry ? Put(key, entry.Value, entry.LeaseId) : new() { RequestDeleteRange = new() { Key = key } });
        private init => _request = value;
    }

    /// <summary>Gets the same transaction in the compact form; null as soon as its <see cref="Request"/> exists.</summary>
    public KeyWrite? Compact =>
        _request is null ? new KeyWrite(key.Memory, Token, Entry?.Value.Memory ?? default, Entry?.LeaseId ?? 0) : null;

    /// <summary>Gets a value that indicates whether it can share a revision. Readers order registrations by their revisions.</summary>
    public bool CanMerge => Kind is StepKind.Entry or StepKind.Release;

    /// <summary>Gets a value that indicates whether it is an entry whose turn cannot come with the next release.</summary>
    public bool CanWait { get; init; }

    public uint Partition { get; set; }

    /// <summary>Gets its memory: the request, the command, the log entry and a small result.</summary>
    public long Bytes => Kind == StepKind.Confirmation
        ? 1024 + (2L * key.Length)
        : 4096 + (8L * (key.Length + ((Entry?.Value ?? Registered?.Value)?.Length ?? 0)));

    /// <summary>Gets the write of a registration; null for its deletion, and for other steps.</summary>
    public PutRequest? Registered => Kind == StepKind.Registration ? Request.Success[0].RequestPut : null;

    /// <summary>Gets the create revision that a release deletes.</summary>
    private long Token { get; init; }

    private AcquireOperation? Entry => Kind == StepKind.Entry ? ((Acquisition)operation!).Request : null;

    public static RequestOp Put(ByteString key, ByteString value, long lease) =>
        new() { RequestPut = new() { Key = key, Value = value, Lease = lease } };

    public static Compare IsCreatedAt(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = revision };

    public static LockStep CreateRead(StepKind kind, WaitingOperation operation, bool needsValue = false) =>
        new(operation.Number, kind, operation.RequestKey, operation)
        {
            Request = new() { Success = { new RequestOp { RequestRange = new() { Key = operation.RequestKey, KeysOnly = !needsValue } } } },
        };

    public static LockStep CreateRelease(long number, ByteString key, long token) => new(number, StepKind.Release, key) { Token = token };

    public static LockStep CreateRegistration(long number, RegisterOperation request)
    {
        var write = When(
            new() { Key = request.Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = request.ModRevision },
            request.HasValue
                ? Put(request.Key, request.Value, request.LeaseId)
                : new() { RequestDeleteRange = new() { Key = request.Key } });
        write.Failure.Add(new RequestOp { RequestRange = new() { Key = request.Key } });
        return new LockStep(number, StepKind.Registration, request.Key) { Request = write };
    }

    /// <summary>Returns whether two writes need different revisions. With equal tokens, neither entry would wait for the other.</summary>
    public bool ConflictsWith(LockStep other) => key.Span.SequenceEqual(other.Key.Span)
        || (Entry is { Queue: var own } && other.Entry is { Queue: var theirs }
            && (key.Span.StartsWith(theirs.Span) || other.Key.Span.StartsWith(own.Span) || own.Span.SequenceEqual(theirs.Span)));

    private static TxnRequest When(Compare condition, RequestOp write)
    {
        var transaction = new TxnRequest { Compare = { Capacity = 1 }, Success = { Capacity = 1 } };
        transaction.Compare.Add(condition);
        transaction.Success.Add(write);
        return transaction;
    }
}
