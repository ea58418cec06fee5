using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>
/// What a member knows about one waiter or holder of a stream, and the transactions for it. The results of an entry and of a read have the
/// same layout: the own key, the keys ahead with the last one first, and the delay marker. Only its <see cref="LockStreamServer"/> uses it.
/// </summary>
internal sealed class Acquisition(long number, AcquireOperation request) : WatchingOperation(number)
{
    /// <summary>Up to this number of permits, a waiter watches single keys. Beyond it, one watch of the queue costs less.</summary>
    private const int WatchedKeysMax = 16;

    private const int PageGrowth = 8;

    /// <summary>The number of keys ahead that the next transaction returns; 0 for all.</summary>
    private long _limit = request.Permits + 1L;

    public static IComparer<Acquisition> ByToken { get; } =
        Comparer<Acquisition>.Create(static (a, b) => (a.Token, a.Number).CompareTo((b.Token, b.Number)));

    public AcquireOperation Request => request;

    public int RequestBytes { get; } = request.CalculateSize();

    public ByteString QueueEnd { get; } = UnsafeByteOperations.UnsafeWrap((byte[])[.. request.Queue.Span[..^1], (byte)('/' + 1)]);

    /// <summary>Gets a value that is equal for acquisitions that wait for the same keys.</summary>
    public (ByteString Queue, int Permits, bool CountsAllKeys) Rules => (request.Queue, request.Permits, request.CountsAllKeys);

    public bool WatchesQueue => request.Permits > WatchedKeysMax;

    /// <summary>Gets or sets the create revision of the key; 0 while it is unknown.</summary>
    public long Token { get; set; } = request.FencingToken;

    public bool IsGranted { get; set; } = request.IsGranted;

    public bool IsQueued { get; set; }

    /// <summary>Gets or sets a value that indicates whether it waits for an earlier waiter of the stream, and so needs no watch.</summary>
    public bool IsParked { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>Gets or sets the keys ahead that it watches, as they were read.</summary>
    public IReadOnlyList<KeyValue> Blockers { get; set; } = [];

    /// <summary>Gets a value that indicates whether an entry has begun that writes nothing unless the queue is empty.</summary>
    public bool HasTriedEmptyQueue { get; private set; }

    /// <summary>Gets or sets the number of deletions that must be reported before its state can have changed.</summary>
    public int DeletionsNeeded { get; set; }

    /// <summary>Returns the write that creates the key. If it does not, its only result is the existing key.</summary>
    public LockStep CreateEntry(bool needsEmptyQueue)
    {
        var entry = new TxnRequest
        {
            Compare = { LockStep.IsCreatedAt(request.Key, 0) },
            Success = { Put(request.Key, request.Value) },
            Failure = { Get(request.Key, isStale: false) },
        };
        AddQueueReads(entry, isStale: false, leasedOnly: false);
        if (needsEmptyQueue)
        {
            HasTriedEmptyQueue = true;
            entry.Compare.Add(
                new Compare { Key = request.Queue, RangeEnd = QueueEnd, Target = Compare.Types.CompareTarget.Lease, Lease = 0 });
        }

        if (!request.Fence.IsEmpty)
        {
            entry.Compare.Add(LockStep.IsCreatedAt(request.Fence, 0));
        }

        if (!request.Fence.IsEmpty && request.IsRetry)
        {
            entry.Success.Add(Put(request.Fence, ByteString.Empty));
            entry.Failure.Add(Put(request.Fence, ByteString.Empty));
        }

        var kind = needsEmptyQueue ? StepKind.EntryIfEmpty : StepKind.Entry;
        return new LockStep(Number, kind, request.Key, entry, this) { IsAlone = !request.Fence.IsEmpty };
    }

    /// <param name="isStale">Whether the member may answer from its own state.</param>
    public LockStep CreateRead(bool isStale)
    {
        var read = new TxnRequest { Success = { Get(request.Key, isStale) } };
        _limit = WatchesQueue && Token != 0 && !IsGranted ? 0 : _limit;
        AddQueueReads(read, isStale, leasedOnly: !request.CountsAllKeys);
        return new LockStep(Number, isStale ? StepKind.StaleRead : StepKind.Read, request.Key, read, this);
    }

    /// <summary>Returns a read of the own key that succeeds if the blockers are unchanged. Its cost does not depend on the queue.</summary>
    public LockStep CreateConfirmation()
    {
        var read = LockStep.CreateKeyRead(request.Key);
        read.Failure.Add(read.Success[0]);
        read.Compare.Add(Blockers.Select(static blocker => LockStep.IsModifiedAt(blocker.Key, blocker.ModRevision)));
        return new LockStep(Number, StepKind.Confirmation, request.Key, read, this);
    }

    /// <summary>Returns whether a result for the own key shows that the acquisition is still in its queue.</summary>
    public bool IsOwnKey(KeyValue? found) => found?.CreateRevision == Token && found.Lease != 0;

    /// <summary>
    /// Returns the waiters ahead, the last one first. Returns null if other keys have filled the page; the next read then has a larger one.
    /// </summary>
    public List<KeyValue>? FindAhead(TxnResponse result)
    {
        var page = result.Responses[1].ResponseRange.Kvs;
        List<KeyValue> ahead = [];
        foreach (var key in page)
        {
            if ((Token == 0 || key.CreateRevision < Token)
                && (request.CountsAllKeys || (key.Lease != 0 && WaiterKeys.IsWaiterName(key.Key.Span[request.Queue.Length..]))))
            {
                ahead.Add(key);
            }
        }

        if (ahead.Count >= request.Permits || _limit == 0 || page.Count < _limit)
        {
            return ahead;
        }

        _limit *= PageGrowth;
        return null;
    }

    public bool HasDelayMarker(TxnResponse result) => !request.DelayMarker.IsEmpty && result.Responses[2].ResponseRange.Kvs.Count > 0;

    private static RequestOp Get(ByteString key, bool isStale) => new() { RequestRange = new() { Key = key, Serializable = isStale } };

    private RequestOp Put(ByteString key, ByteString value) =>
        new() { RequestPut = new() { Key = key, Value = value, Lease = request.LeaseId } };

    private void AddQueueReads(TxnRequest transaction, bool isStale, bool leasedOnly)
    {
        transaction.Success.Add(new RequestOp
        {
            RequestRange = new RangeRequest
            {
                Key = request.Queue,
                RangeEnd = QueueEnd,
                MaxCreateRevision = Math.Max(0, Token - 1),
                SortTarget = RangeRequest.Types.SortTarget.Create,
                SortOrder = RangeRequest.Types.SortOrder.Descend,
                Limit = _limit,
                KeysOnly = true,
                LeasedOnly = leasedOnly,
                Serializable = isStale,
            },
        });
        if (!request.DelayMarker.IsEmpty)
        {
            transaction.Success.Add(Get(request.DelayMarker, isStale));
        }
    }
}
