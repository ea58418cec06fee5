using Coordination.Protocol.Etcd;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Proxy;

/// <summary>
/// Adds the prefix of <c>--namespace</c> to the keys in requests, and removes it from those in responses. As in etcd, this applies to keys,
/// watches and leases, and not to locks and elections. Any thread.
/// </summary>
internal sealed class KeyPrefix(string prefix)
{
    private static readonly ByteString FromKey = ByteString.CopyFrom(0);

    private readonly ByteString _prefix = ByteString.CopyFromUtf8(prefix);

    /// <summary>Returns how the messages of a method are changed; null if they stay as they are.</summary>
    /// <param name="path">The path of the method.</param>
    public (Func<byte[], byte[]> Request, Func<byte[], byte[]> Response)? Find(string path) => path switch
    {
        "/etcdserverpb.KV/Range" => (Change(RangeRequest.Parser, Add), Change(RangeResponse.Parser, Remove)),
        "/etcdserverpb.KV/RangeStream" => (Change(RangeRequest.Parser, Add), Change(RangeStreamResponse.Parser, Remove)),
        "/etcdserverpb.KV/Put" => (Change(PutRequest.Parser, Add), Change(PutResponse.Parser, Remove)),
        "/etcdserverpb.KV/DeleteRange" => (Change(DeleteRangeRequest.Parser, Add), Change(DeleteRangeResponse.Parser, Remove)),
        "/etcdserverpb.KV/Txn" => (Change(TxnRequest.Parser, Add), Change(TxnResponse.Parser, Remove)),
        "/etcdserverpb.Watch/Watch" => (Change(WatchRequest.Parser, Add), Change(WatchResponse.Parser, Remove)),
        "/etcdserverpb.Lease/LeaseTimeToLive" => (static message => message, Change(LeaseTimeToLiveResponse.Parser, RemoveFromLease)),
        _ => null,
    };

    private static Func<byte[], byte[]> Change<T>(MessageParser<T> parser, Action<T> change)
        where T : IMessage<T> => message =>
    {
        var read = parser.ParseFrom(message);
        change(read);
        return read.ToByteArray();
    };

    private ByteString With(ByteString key) => ByteString.CopyFrom([.. _prefix.Span, .. key.Span]);

    /// <summary>Returns the end of a range: none, all keys from the first one on, or a key.</summary>
    private ByteString EndWith(ByteString end)
    {
        if (end.IsEmpty)
        {
            return end;
        }

        return end == FromKey ? ByteString.CopyFrom(KeyRange.Prefix(_prefix.Memory).End.Bytes.Span) : With(end);
    }

    private void Add(RangeRequest request) => (request.RangeEnd, request.Key) = (EndWith(request.RangeEnd), With(request.Key));

    private void Add(PutRequest request) => request.Key = With(request.Key);

    private void Add(DeleteRangeRequest request) => (request.RangeEnd, request.Key) = (EndWith(request.RangeEnd), With(request.Key));

    private void Add(TxnRequest request)
    {
        foreach (var compare in request.Compare)
        {
            (compare.RangeEnd, compare.Key) = (EndWith(compare.RangeEnd), With(compare.Key));
        }

        foreach (var operation in request.Success.Concat(request.Failure))
        {
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestRange:
                    Add(operation.RequestRange);
                    break;
                case RequestOp.RequestOneofCase.RequestPut:
                    Add(operation.RequestPut);
                    break;
                case RequestOp.RequestOneofCase.RequestDeleteRange:
                    Add(operation.RequestDeleteRange);
                    break;
                case RequestOp.RequestOneofCase.RequestTxn:
                    Add(operation.RequestTxn);
                    break;
            }
        }
    }

    private void Add(WatchRequest request)
    {
        if (request.CreateRequest is { } created)
        {
            (created.RangeEnd, created.Key) = (EndWith(created.RangeEnd), With(created.Key));
        }
    }

    private void Remove(IMessage response)
    {
        foreach (var stored in KeysOf(response).OfType<KeyValue>().Where(stored => stored.Key.Span.StartsWith(_prefix.Span)))
        {
            stored.Key = ByteString.CopyFrom(stored.Key.Span[_prefix.Length..]);
        }
    }

    private static IEnumerable<KeyValue?> KeysOf(IMessage? response) => response switch
    {
        RangeResponse range => range.Kvs,
        RangeStreamResponse stream => KeysOf(stream.RangeResponse),
        PutResponse put => [put.PrevKv],
        DeleteRangeResponse delete => delete.PrevKvs,
        TxnResponse transaction => transaction.Responses.SelectMany(static result =>
            KeysOf(result.ResponseRange ?? result.ResponsePut ?? result.ResponseDeleteRange ?? (IMessage?)result.ResponseTxn)),
        WatchResponse watch => watch.Events.SelectMany(static change => new[] { change.Kv, change.PrevKv }),
        _ => [],
    };

    /// <summary>Keys outside the namespace are not shown.</summary>
    private void RemoveFromLease(LeaseTimeToLiveResponse response)
    {
        ByteString[] keys =
        [
            .. response.Keys.Where(key => key.Span.StartsWith(_prefix.Span)).Select(key => ByteString.CopyFrom(key.Span[_prefix.Length..])),
        ];
        response.Keys.Clear();
        response.Keys.AddRange(keys);
    }
}
