using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>The watches of a stream's operations, as requests for one call of the Watch service. Not thread-safe.</summary>
internal sealed class DeletionWatches
{
    private const int WatchBytes = 2048;

    private static readonly WatchCreateRequest.Types.FilterType[] OnlyDeletions = [WatchCreateRequest.Types.FilterType.Noput];

    /// <summary>A refusal has no id, but creations are answered in order.</summary>
    private readonly Queue<long> _creating = new();
    private Dictionary<long, (WatchingOperation Owner, long Bytes)> _open = [];
    private long _lastId;
    private int _stalledTicks;

    /// <summary>Gets the requests that were not sent yet.</summary>
    public Queue<WatchRequest> Requests { get; } = new();

    public bool IsCreating => _creating.Count > 0;

    public long Bytes { get; private set; }

    /// <summary>
    /// Watches for the deletions after the last revision that an operation has seen. A single key is also watched for puts, which can
    /// take its lease away. A whole queue is not, because every entry is a put.
    /// </summary>
    public void Add(WatchingOperation owner, ByteString key, ByteString rangeEnd)
    {
        var bytes = WatchBytes + (4L * (key.Length + rangeEnd.Length));
        _open.Add(++_lastId, (owner, bytes));
        _creating.Enqueue(_lastId);
        owner.Watches.Add(_lastId);
        Bytes += bytes;
        Requests.Enqueue(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest
            {
                WatchId = _lastId,
                Key = key,
                RangeEnd = rangeEnd,
                StartRevision = owner.Revision + 1,
                Filters = { rangeEnd.IsEmpty ? [] : OnlyDeletions },
            },
        });
    }

    public void Cancel(WatchingOperation owner)
    {
        foreach (var id in owner.Watches)
        {
            _open.Remove(id, out var watch);
            _open = Tables.Shrink(_open);
            Bytes -= watch.Bytes;
            Requests.Enqueue(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        }

        owner.Watches.Clear();
    }

    /// <summary>Returns the operation that a response is for; null if its watch was cancelled.</summary>
    public WatchingOperation? Receive(WatchResponse response)
    {
        _stalledTicks = response.Created ? 0 : _stalledTicks;
        return _open.GetValueOrDefault(response.Created ? _creating.Dequeue() : response.WatchId).Owner;
    }

    /// <summary>Returns the number of ticks for which no pending creation was answered.</summary>
    public int Tick() => _stalledTicks = IsCreating ? _stalledTicks + 1 : 0;
}
