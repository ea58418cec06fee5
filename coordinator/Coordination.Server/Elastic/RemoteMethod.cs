using System.Collections.Frozen;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>A method that processes without a node can call on the peer port.</summary>
/// <param name="Responses">Parses the response.</param>
/// <param name="CallAsync">Calls the method on a node, with the bytes of the request.</param>
internal sealed record RemoteMethod(MessageParser Responses, Func<CallInvoker, byte[], CallOptions, Task<IMessage>> CallAsync)
{
    /// <summary>The full name of the method that lists the members.</summary>
    public const string MemberList = "/etcdserverpb.Cluster/MemberList";

    /// <summary>Gets the methods by their full names: those of the client, and the change of a member's address.</summary>
    public static FrozenDictionary<string, RemoteMethod> All { get; } = new Dictionary<string, RemoteMethod>
    {
        ["/etcdserverpb.KV/Range"] = Of(
            RangeRequest.Parser, RangeResponse.Parser, static calls => new KV.KVClient(calls).RangeAsync),
        ["/etcdserverpb.KV/Put"] = Of(PutRequest.Parser, PutResponse.Parser, static calls => new KV.KVClient(calls).PutAsync),
        ["/etcdserverpb.KV/DeleteRange"] = Of(
            DeleteRangeRequest.Parser, DeleteRangeResponse.Parser, static calls => new KV.KVClient(calls).DeleteRangeAsync),
        ["/etcdserverpb.KV/Txn"] = Of(TxnRequest.Parser, TxnResponse.Parser, static calls => new KV.KVClient(calls).TxnAsync),
        ["/etcdserverpb.KV/Compact"] = Of(
            CompactionRequest.Parser, CompactionResponse.Parser, static calls => new KV.KVClient(calls).CompactAsync),
        ["/etcdserverpb.Lease/LeaseGrant"] = Of(
            LeaseGrantRequest.Parser, LeaseGrantResponse.Parser, static calls => new Lease.LeaseClient(calls).LeaseGrantAsync),
        ["/etcdserverpb.Lease/LeaseRevoke"] = Of(
            LeaseRevokeRequest.Parser, LeaseRevokeResponse.Parser, static calls => new Lease.LeaseClient(calls).LeaseRevokeAsync),
        ["/etcdserverpb.Lease/LeaseTimeToLive"] = Of(
            LeaseTimeToLiveRequest.Parser, LeaseTimeToLiveResponse.Parser,
            static calls => new Lease.LeaseClient(calls).LeaseTimeToLiveAsync),
        ["/etcdserverpb.Lease/LeaseLeases"] = Of(
            LeaseLeasesRequest.Parser, LeaseLeasesResponse.Parser, static calls => new Lease.LeaseClient(calls).LeaseLeasesAsync),
        ["/etcdserverpb.Maintenance/Status"] = Of(
            StatusRequest.Parser, StatusResponse.Parser, static calls => new Maintenance.MaintenanceClient(calls).StatusAsync),
        ["/coordination.v1.Partitions/ListPartitions"] = Of(
            ListPartitionsRequest.Parser, ListPartitionsResponse.Parser,
            static calls => new Partitions.PartitionsClient(calls).ListPartitionsAsync),
        ["/coordination.v1.Partitions/ListRoutes"] = Of(
            ListRoutesRequest.Parser, ListRoutesResponse.Parser, static calls => new Partitions.PartitionsClient(calls).ListRoutesAsync),
        ["/coordination.v1.Partitions/CreatePartition"] = Of(
            CreatePartitionRequest.Parser, CreatePartitionResponse.Parser,
            static calls => new Partitions.PartitionsClient(calls).CreatePartitionAsync),
        ["/coordination.v1.Partitions/GetSelfCompaction"] = Of(
            GetSelfCompactionRequest.Parser, GetSelfCompactionResponse.Parser,
            static calls => new Partitions.PartitionsClient(calls).GetSelfCompactionAsync),
        [MemberList] = Of(
            MemberListRequest.Parser, MemberListResponse.Parser,
            static calls => new Protocol.Etcd.Cluster.ClusterClient(calls).MemberListAsync),
        ["/etcdserverpb.Cluster/MemberUpdate"] = Of(
            MemberUpdateRequest.Parser, MemberUpdateResponse.Parser,
            static calls => new Protocol.Etcd.Cluster.ClusterClient(calls).MemberUpdateAsync),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Returns whether a server that lacks a method cannot be a member of an earlier release.</summary>
    public static bool IsInAllReleases(string method) =>
        method.StartsWith("/etcdserverpb.Cluster/", StringComparison.Ordinal)
        || (method.StartsWith("/etcdserverpb.KV/", StringComparison.Ordinal) && method != "/etcdserverpb.KV/Compact");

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
