using System.Collections.Frozen;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>A method that processes without a node can call on the peer port.</summary>
/// <param name="Responses">Parses the response.</param>
/// <param name="CallAsync">Calls the method on a node, with the bytes of the request.</param>
internal sealed record RemoteMethod(MessageParser Responses, Func<CallInvoker, byte[], CallOptions, Task<IMessage>> CallAsync)
{
    /// <summary>Gets the methods by their full names.</summary>
    public static FrozenDictionary<string, RemoteMethod> All { get; } = new Dictionary<string, RemoteMethod>
    {
        ["/etcdserverpb.KV/Range"] = Of(
            RangeRequest.Parser, RangeResponse.Parser, static calls => new KV.KVClient(calls).RangeAsync),
        ["/etcdserverpb.KV/Put"] = Of(PutRequest.Parser, PutResponse.Parser, static calls => new KV.KVClient(calls).PutAsync),
        ["/etcdserverpb.KV/DeleteRange"] = Of(
            DeleteRangeRequest.Parser, DeleteRangeResponse.Parser, static calls => new KV.KVClient(calls).DeleteRangeAsync),
        ["/etcdserverpb.KV/Txn"] = Of(TxnRequest.Parser, TxnResponse.Parser, static calls => new KV.KVClient(calls).TxnAsync),
        ["/etcdserverpb.Cluster/MemberList"] = Of(
            MemberListRequest.Parser, MemberListResponse.Parser,
            static calls => new Protocol.Etcd.Cluster.ClusterClient(calls).MemberListAsync),
        ["/etcdserverpb.Cluster/MemberUpdate"] = Of(
            MemberUpdateRequest.Parser, MemberUpdateResponse.Parser,
            static calls => new Protocol.Etcd.Cluster.ClusterClient(calls).MemberUpdateAsync),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private static RemoteMethod Of<TRequest, TResponse>(
        MessageParser<TRequest> requests, MessageParser<TResponse> responses,
        Func<CallInvoker, Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>>> bind)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        new(responses, async (calls, request, options) =>
        {
            using var call = bind(calls)(requests.ParseFrom(request), options);
            return await call;
        });
}
