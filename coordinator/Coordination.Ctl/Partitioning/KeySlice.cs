using System.Runtime.CompilerServices;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Partitioning;

/// <summary>A range of keys that are all in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Start">The first key.</param>
/// <param name="End">The key after the last one; <see cref="KeyArguments.Zero"/> for no end.</param>
internal sealed record KeySlice(uint Partition, ByteString Start, ByteString End)
{
    private const int PageKeysMax = 1000;
    private const long PageBytes = 4 << 20;

    /// <summary>Returns the metadata for watching slices. Such a watch does not keep <c>partitions create</c> from dividing them.</summary>
    public static Metadata HeadersOfWatch(Metadata headers) => [.. headers, new Metadata.Entry("knows-partitions", "true")];

    /// <summary>Returns each key that a restored store or the cluster has, in order, as it is in both.</summary>
    /// <exception cref="RpcException">The cluster refused a request, or did not respond.</exception>
    public async IAsyncEnumerable<(KeyValue? Saved, KeyValue? Current)> JoinAsync(
        Connection connection, RestoredStore store, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var saved = store.Read(Start, End).GetEnumerator();
        var hasSaved = saved.MoveNext();
        await foreach (var current in ReadAsync(connection, cancellationToken))
        {
            for (; hasSaved && saved.Current.Key.Span.SequenceCompareTo(current.Key.Span) < 0; hasSaved = saved.MoveNext())
            {
                yield return (saved.Current, null);
            }

            var isInBoth = hasSaved && saved.Current.Key == current.Key;
            yield return (isInBoth ? saved.Current : null, current);
            hasSaved = isInBoth ? saved.MoveNext() : hasSaved;
        }

        for (; hasSaved; hasSaved = saved.MoveNext())
        {
            yield return (saved.Current, null);
        }
    }

    /// <summary>Reads the current keys in order. Each page is consistent, the whole is not.</summary>
    /// <exception cref="RpcException">The cluster refused a request, or did not respond.</exception>
    public async IAsyncEnumerable<KeyValue> ReadAsync(Connection connection, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = Start, RangeEnd = End, Limit = 16 };
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var page = await connection.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call));
            foreach (var key in page.Kvs)
            {
                yield return key;
            }

            if (!page.More)
            {
                yield break;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
            request.Limit = Math.Clamp(PageBytes * page.Kvs.Count / page.CalculateSize(), 1, PageKeysMax);
        }
    }
}
