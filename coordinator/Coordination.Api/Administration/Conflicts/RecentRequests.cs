using Coordination.Api.Locking;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Coordination.Api.Administration.Conflicts;

/// <summary>
/// Remembers a sample of the requests that a new partition could break. Requests for the same top folders share a set of places, so a busy
/// application does not displace the rare requests of another. A known request costs a hash and no allocation. Thread-safe without locks:
/// a race only loses a sample.
/// </summary>
internal sealed class RecentRequests(TimeProvider time)
{
    /// <summary>How long a request is remembered.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private const int Sets = 128;
    private const int PlacesPerSet = 64;
    private const int KeyBytesMax = 256;

    private readonly int[] _hashes = new int[Sets * PlacesPerSet];
    private readonly Place?[] _places = new Place?[Sets * PlacesPerSet];
    private readonly int[] _next = new int[Sets];

    /// <summary>A place changes at most once in this time, which limits allocations and writes to shared memory.</summary>
    private readonly long _second = time.TimestampFrequency;

    public IEnumerable<SeenRequest> All => _places.OfType<Place>()
        .Where(place => time.GetElapsedTime(place.SeenAt) <= Period).Select(static place => place.Request);

    public void Add(RangeRequest request)
    {
        if (request.RangeEnd.IsEmpty)
        {
            Add(SeenKind.KeyRead, request.Key.Span, []);
        }
        else if (request is { Revision: > 0, CountOnly: false })
        {
            // A client that depends on a revision also reads the keys. Backups count the keys of each partition, and adapt to new ones.
            Add(SeenKind.RangeAtRevision, request.Key.Span, request.RangeEnd.Span);
        }
    }

    public void Add(DeleteRangeRequest request)
    {
        if (!request.RangeEnd.IsEmpty)
        {
            Add(SeenKind.Deletion, request.Key.Span, request.RangeEnd.Span);
        }
    }

    public void Add(TxnRequest request)
    {
        ByteString? first = null;
        Add(request, ref first);
    }

    /// <summary>Adds a lock. Its transactions do not name the queue and the delay marker, but these need the same partition.</summary>
    public void Add(Acquisition acquisition)
    {
        var (request, queue) = (acquisition.Request, acquisition.Queue!.Keys);
        Add(SeenKind.TxnRange, queue.Start, queue.End);
        foreach (var other in (ReadOnlySpan<ByteString>)[request.Key, request.DelayMarker, request.Fence])
        {
            if (!other.IsEmpty && !queue.Contains(other.Span))
            {
                Add(SeenKind.TxnKeys, queue.Start, other.Span);
            }
        }
    }

    /// <summary>Returns the first two folders of a key.</summary>
    private static ReadOnlySpan<byte> TopFoldersOf(ReadOnlySpan<byte> key)
    {
        var length = key.StartsWith((byte)'/') ? 1 : 0;
        length += key[length..].IndexOf((byte)'/') + 1;
        length += key[length..].IndexOf((byte)'/') + 1;
        return key[..length];
    }

    private void Add(TxnRequest request, ref ByteString? first)
    {
        for (var i = 0; i < request.Compare.Count; i++)
        {
            AddOfTxn(request.Compare[i].Key, request.Compare[i].RangeEnd, ref first);
        }

        Add(request.Success, ref first);
        Add(request.Failure, ref first);
    }

    private void Add(RepeatedField<RequestOp> operations, ref ByteString? first)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            switch (operations[i])
            {
                case { RequestPut: { } put }:
                    AddOfTxn(put.Key, ByteString.Empty, ref first);
                    break;
                case { RequestRange: { } range }:
                    AddOfTxn(range.Key, range.RangeEnd, ref first);
                    break;
                case { RequestDeleteRange: { } deletion }:
                    AddOfTxn(deletion.Key, deletion.RangeEnd, ref first);
                    break;
                case { RequestTxn: { } nested }:
                    Add(nested, ref first);
                    break;
            }
        }
    }

    /// <summary>A prefix that separates any two keys of a transaction also separates one of them from the first.</summary>
    private void AddOfTxn(ByteString key, ByteString rangeEnd, ref ByteString? first)
    {
        first ??= key;
        if (!first.Span.SequenceEqual(key.Span))
        {
            Add(SeenKind.TxnKeys, first.Span, key.Span);
        }

        if (!rangeEnd.IsEmpty)
        {
            Add(SeenKind.TxnRange, key.Span, rangeEnd.Span);
        }
    }

    private void Add(SeenKind kind, ReadOnlySpan<byte> key, ReadOnlySpan<byte> other)
    {
        key = key[..Math.Min(key.Length, KeyBytesMax)];
        other = other[..Math.Min(other.Length, KeyBytesMax)];
        var folders = TopFoldersOf(key);
        var hashing = new HashCode();
        hashing.Add((int)kind);
        hashing.AddBytes(folders);
        hashing.AddBytes(TopFoldersOf(other));
        var set = hashing.ToHashCode() & (Sets - 1);
        hashing.AddBytes(key[folders.Length..]);
        hashing.AddBytes(other);

        var (hash, start, now) = (hashing.ToHashCode(), set * PlacesPerSet, time.GetTimestamp());
        var found = _hashes.AsSpan(start, PlacesPerSet).IndexOf(hash);
        var index = start + (found >= 0 ? found : _next[set]++ & (PlacesPerSet - 1));
        var place = _places[index];
        if (place is not null && now - place.SeenAt < _second)
        {
            return;
        }

        if (found >= 0 && place is not null)
        {
            place.SeenAt = now;
            return;
        }

        Volatile.Write(ref _places[index], new Place(new SeenRequest(kind, key.ToArray(), other.ToArray())) { SeenAt = now });
        _hashes[index] = hash;
    }

    private sealed class Place(SeenRequest request)
    {
        public SeenRequest Request => request;

        public long SeenAt { get; set; }
    }
}
