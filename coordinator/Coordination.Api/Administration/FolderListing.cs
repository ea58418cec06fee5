using Coordination.Protocol.V1;
using Google.Protobuf;
using KeyRange = Coordination.Client.KeyRange;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Api.Administration;

/// <summary>Makes a response of ListFolder from keys in their order, and says which keys it needs next. For one request.</summary>
internal sealed class FolderListing(ListFolderRequest request)
{
    private const int LimitDefault = 100;
    private const int LimitMax = 1000;
    private const int KeysPerReadMin = 2;
    private const int KeysPerReadMax = 100;
    private const int KeysPerSearchRead = 2000;

    /// <summary>The number of keys after which a search returns what it has, so that each request takes a short time.</summary>
    private const int KeysPerSearch = 50_000;

    private const byte Separator = (byte)'/';

    private readonly int _limit = request.Limit > 0 ? Math.Min(request.Limit, LimitMax) : LimitDefault;
    private int _searched;

    public ListFolderResponse Response { get; } = new();

    /// <summary>Gets the first key that the listing needs next.</summary>
    public ByteString Next { get; private set; } = request.From.IsEmpty ? request.Prefix : request.From;

    /// <summary>Gets the number of keys to read next.</summary>
    public int KeysPerRead { get; private set; } = request.Contains.Length > 0 ? KeysPerSearchRead : KeysPerReadMax / 4;

    public bool IsFull => !Response.Next.IsEmpty;

    private bool IsSearch => request.Contains.Length > 0;

    public void Add(IEnumerable<KeyValue> keys)
    {
        var before = Response.Entries.Count;
        foreach (var key in keys.Where(key => key.Key.Span.SequenceCompareTo(Next.Span) >= 0))
        {
            var entry = Describe(key);
            if (Response.Entries.Count == _limit || _searched++ == KeysPerSearch)
            {
                Response.Next = entry.Key;
                return;
            }

            Next = entry.IsFolder ? KeyRange.Prefix(entry.Key.Memory).End.ToByteString() : ByteString.CopyFrom([.. entry.Key.Span, 0]);
            if (!IsSearch || key.Key.ToStringUtf8().Contains(request.Contains, StringComparison.OrdinalIgnoreCase))
            {
                Response.Entries.Add(entry);
            }
        }

        // Reads of folders with many keys return few of them, and those of single keys many.
        KeysPerRead = IsSearch ? KeysPerSearchRead : Math.Clamp((Response.Entries.Count - before) * 2, KeysPerReadMin, KeysPerReadMax);
    }

    private FolderEntry Describe(KeyValue key)
    {
        var slash = IsSearch ? -1 : key.Key.Span[request.Prefix.Length..].IndexOf(Separator);
        return slash < 0
            ? new FolderEntry { Key = key.Key, ModRevision = key.ModRevision, Lease = key.Lease }
            : new FolderEntry { Key = ByteString.CopyFrom(key.Key.Span[..(request.Prefix.Length + slash + 1)]), IsFolder = true };
    }
}
