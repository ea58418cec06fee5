using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>The kinds of <see cref="LockStep"/>.</summary>
internal enum StepKind
{
    StaleRead,
    Read,
    Observation,
    Confirmation,
    Entry,
    EntryIfEmpty,
    Release,
    Registration,
}

/// <summary>One transaction of an operation.</summary>
/// <param name="Number">The number of the operation.</param>
/// <param name="Kind">The kind of transaction.</param>
/// <param name="Key">The key that it is about.</param>
/// <param name="Request">The transaction.</param>
/// <param name="Acquisition">The acquisition; null for other operations.</param>
internal sealed record LockStep(long Number, StepKind Kind, ByteString Key, TxnRequest Request, Acquisition? Acquisition)
{
    public bool IsWrite => Kind >= StepKind.Entry;

    /// <summary>Gets a value that indicates whether it must not share a transaction.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Gets its memory: the request, the command, the log entry and a small result.</summary>
    public long Bytes => Kind == StepKind.Confirmation
        ? 1024 + (2L * Key.Length)
        : 4096 + (8L * (Acquisition?.RequestBytes ?? (Key.Length + (Put?.Value.Length ?? 0))));

    /// <summary>Gets the write of a registration; null for a deletion.</summary>
    public PutRequest? Put => Request.Success[0].RequestPut;

    public static Compare IsCreatedAt(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = revision };

    public static Compare IsModifiedAt(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    /// <summary>Returns a linearizable read of a key without its value.</summary>
    public static TxnRequest CreateKeyRead(ByteString key) =>
        new() { Success = { new RequestOp { RequestRange = new() { Key = key, KeysOnly = true } } } };

    public static LockStep CreateRelease(long number, ReleaseOperation release) => new(
        number, StepKind.Release, release.Key,
        new TxnRequest
        {
            Compare = { IsCreatedAt(release.Key, release.FencingToken) },
            Success = { new RequestOp { RequestDeleteRange = new() { Key = release.Key } } },
        },
        Acquisition: null);

    /// <summary>
    /// Returns whether two writes need different revisions. Two entries into one queue would get the same fencing token. An entry could
    /// read a key that the same revision deletes, and would then wait for its deletion forever.
    /// </summary>
    public bool ConflictsWith(LockStep other) =>
        Key == other.Key || Reads(other.Key) || other.Reads(Key)
        || (Acquisition is not null && Acquisition.Request.Queue == other.Acquisition?.Request.Queue);

    private bool Reads(ByteString key) => Acquisition is not null && key.Span.StartsWith(Acquisition.Request.Queue.Span);
}
