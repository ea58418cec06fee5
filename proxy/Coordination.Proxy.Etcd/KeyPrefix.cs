using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Google.Protobuf.Collections;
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
        "/etcdserverpb.KV/Range" => (In(RangeRequest.Parser, Add), Out(RangeResponse.Parser, Remove)),
        "/etcdserverpb.KV/RangeStream" => (In(RangeRequest.Parser, Add), Out(RangeStreamResponse.Parser, Remove)),
        "/etcdserverpb.KV/Put" => (In(PutRequest.Parser, Add), Out(PutResponse.Parser, Remove)),
        "/etcdserverpb.KV/DeleteRange" => (In(DeleteRangeRequest.Parser, Add), Out(DeleteRangeResponse.Parser, Remove)),
        "/etcdserverpb.KV/Txn" => (In(TxnRequest.Parser, Add), Out(TxnResponse.Parser, Remove)),
        "/etcdserverpb.Watch/Watch" => (In(WatchRequest.Parser, Add), Out(WatchResponse.Parser, Remove)),
        "/etcdserverpb.Lease/LeaseTimeToLive" => (static message => message, Out(LeaseTimeToLiveResponse.Parser, Remove)),
        _ => null,
    };

    private static Func<byte[], byte[]> In<T>(MessageParser<T> parser, Action<T> change)
        where T : IMessage<T> => message =>
    {
        var read = parser.ParseFrom(message);
        change(read);
        return read.ToByteArray();
    };

    private static Func<byte[], byte[]> Out<T>(MessageParser<T> parser, Action<T> change)
        where T : IMessage<T> => In(parser, change);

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

    private void Remove(KeyValue? stored)
    {
        if (stored is not null && stored.Key.Span.StartsWith(_prefix.Span))
        {
            stored.Key = ByteString.CopyFrom(stored.Key.Span[_prefix.Length..]);
        }
    }

    private void Remove(RepeatedField<KeyValue> stored)
    {
        foreach (var one in stored)
        {
            Remove(one);
        }
    }

    private void Remove(RangeResponse response) => Remove(response.Kvs);

    private void Remove(RangeStreamResponse response) => Remove(response.RangeResponse);

    private void Remove(PutResponse response) => Remove(response.PrevKv);

    private void Remove(DeleteRangeResponse response) => Remove(response.PrevKvs);

    private void Remove(TxnResponse response)
    {
        foreach (var result in response.Responses)
        {
            switch (result.ResponseCase)
            {
                case ResponseOp.ResponseOneofCase.ResponseRange:
                    Remove(result.ResponseRange);
                    break;
                case ResponseOp.ResponseOneofCase.ResponsePut:
                    Remove(result.ResponsePut);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseDeleteRange:
                    Remove(result.ResponseDeleteRange);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseTxn:
                    Remove(result.ResponseTxn);
                    break;
            }
        }
    }

    private void Remove(WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            Remove(change.Kv);
            Remove(change.PrevKv);
        }
    }

    /// <summary>Keys outside the namespace are not shown.</summary>
    private void Remove(LeaseTimeToLiveResponse response)
    {
        ByteString[] keys =
        [
            .. response.Keys.Where(key => key.Span.StartsWith(_prefix.Span)).Select(key => ByteString.CopyFrom(key.Span[_prefix.Length..])),
        ];
        response.Keys.Clear();
        response.Keys.AddRange(keys);
    }
}
