using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Orleans;

/// <summary>The keys of a silo's providers. Finds out whether a request can read or change one of them. Immutable.</summary>
internal sealed class ProviderKeys(IEnumerable<string> prefixes)
{
    private readonly KeyRange[] _ranges = [.. prefixes.Distinct().Select(static prefix => KeyRange.Prefix(prefix))];

    public bool Contains(ByteString key) => Overlaps(key, ByteString.Empty);

    /// <summary>Checks the conditions and both branches, because a condition reveals a value, too.</summary>
    public bool AreUsedBy(IMessage? request) => request switch
    {
        null => false,
        RangeRequest range => Overlaps(range.Key, range.RangeEnd),
        PutRequest put => Contains(put.Key),
        DeleteRangeRequest delete => Overlaps(delete.Key, delete.RangeEnd),
        WatchCreateRequest watch => Overlaps(watch.Key, watch.RangeEnd),
        TxnRequest transaction => transaction.Compare.Any(condition => Overlaps(condition.Key, condition.RangeEnd))
            || transaction.Success.Concat(transaction.Failure).Any(AreUsedBy),
        RequestOp operation => AreUsedBy(operation.RequestRange) || AreUsedBy(operation.RequestPut)
            || AreUsedBy(operation.RequestDeleteRange) || AreUsedBy(operation.RequestTxn),
        LockStreamRequest locks => locks.Operations.Any(AreUsedBy),
        LockOperation { Renew: not null } or LockOperation { Confirm: not null } => false,
        LockOperation { Register: { } register } => Contains(register.Key),
        LockOperation { Observe: { } observe } => Contains(observe.Key),
        LockOperation { Release: { } release } => Contains(release.Key),
        LockOperation { Acquire: { } acquire } => Contains(acquire.Key) || Contains(acquire.DelayMarker) || Contains(acquire.Fence)
            || Overlaps(acquire.Queue, ByteString.CopyFrom(KeyRange.Prefix(acquire.Queue.Memory).End.Bytes.Span)),
        _ => true,
    };

    /// <summary>An empty end means a single key, and a zero byte means no end.</summary>
    private bool Overlaps(ByteString key, ByteString end)
    {
        var start = new Key(key.Memory);
        return _ranges.Any(range =>
            range.Contains(start) || (start < range.Start && (end.Span is [0] || new Key(end.Memory) > range.Start)));
    }
}
