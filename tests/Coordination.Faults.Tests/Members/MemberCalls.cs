using Coordination.Faults.Tests.Load;
using Coordination.Linearizability.Store;
using Coordination.Protocol.V1;

namespace Coordination.Faults.Tests.Members;

/// <summary>Calls one member with the client protocols. Each call has a deadline. Thread-safe.</summary>
public sealed class MemberCalls(CallInvoker channel)
{
    /// <summary>Longer than an election with the timeouts of these tests, and shorter than a fault.</summary>
    public static readonly TimeSpan CallMax = TimeSpan.FromMilliseconds(2500);

    /// <summary>
    /// A deadline above the time after which a member reports that a change of the partitions continues in the background.
    /// </summary>
    private static readonly TimeSpan PartitionChangeMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MemberChangeMax = TimeSpan.FromSeconds(10);

    private readonly Etcd.KV.KVClient _keyValues = new(channel);
    private readonly Etcd.Lease.LeaseClient _leases = new(channel);
    private readonly Etcd.Watch.WatchClient _watches = new(channel);
    private readonly Etcd.Maintenance.MaintenanceClient _maintenance = new(channel);
    private readonly Partitions.PartitionsClient _partitions = new(channel);
    private readonly Etcd.Cluster.ClusterClient _cluster = new(channel);

    public async Task<Etcd.RangeResponse> Range(Etcd.RangeRequest request, CancellationToken stop = default) =>
        await _keyValues.RangeAsync(request, Bounded(CallMax, stop));

    public async Task<Etcd.PutResponse> Put(Etcd.PutRequest request) => await _keyValues.PutAsync(request, Bounded(CallMax));

    public async Task<Etcd.DeleteRangeResponse> Delete(Etcd.DeleteRangeRequest request) =>
        await _keyValues.DeleteRangeAsync(request, Bounded(CallMax));

    public async Task<Etcd.TxnResponse> Txn(Etcd.TxnRequest request) => await _keyValues.TxnAsync(request, Bounded(CallMax));

    public async Task<Etcd.CompactionResponse> Compact(long revision) =>
        await _keyValues.CompactAsync(new Etcd.CompactionRequest { Revision = revision, Physical = true }, Bounded(CallMax));

    public async Task<Etcd.LeaseGrantResponse> Grant(long lease, long seconds) =>
        await _leases.LeaseGrantAsync(new Etcd.LeaseGrantRequest { ID = lease, TTL = seconds }, Bounded(CallMax));

    public async Task<Etcd.LeaseRevokeResponse> Revoke(long lease) =>
        await _leases.LeaseRevokeAsync(new Etcd.LeaseRevokeRequest { ID = lease }, Bounded(CallMax));

    /// <summary>Renews a lease once. Returns its remaining time to live, or 0 if the lease does not exist.</summary>
    public async Task<long> Renew(long lease)
    {
        using var call = _leases.LeaseKeepAlive(Bounded(CallMax));
        await Write(call.RequestStream, new Etcd.LeaseKeepAliveRequest { ID = lease });
        return await call.ResponseStream.MoveNext(CancellationToken.None)
            ? call.ResponseStream.Current.TTL
            : throw new RpcException(new Status(StatusCode.Unavailable, "The stream ended without an answer."));
    }

    /// <summary>Opens a watch stream.</summary>
    public AsyncDuplexStreamingCall<Etcd.WatchRequest, Etcd.WatchResponse> Watch(CancellationToken stop) =>
        _watches.Watch(new CallOptions(cancellationToken: stop));

    public async Task<Etcd.StatusResponse> Status(TimeSpan limit) =>
        await _maintenance.StatusAsync(new Etcd.StatusRequest(), Bounded(limit));

    public async Task MoveLeader(ulong target) =>
        await _maintenance.MoveLeaderAsync(new Etcd.MoveLeaderRequest { TargetID = target }, Bounded(MemberChangeMax));

    public async Task MoveLeader(uint partition, ulong target) => await _partitions.MoveLeaderAsync(
        new MoveLeaderRequest { PartitionId = partition, MemberId = target }, Bounded(MemberChangeMax));

    public async Task<Etcd.HashKVResponse> HashKV(long revision) =>
        await _maintenance.HashKVAsync(new Etcd.HashKVRequest { Revision = revision }, Bounded(CallMax));

    public async Task<IReadOnlyList<Etcd.Member>> ListMembers() =>
        (await _cluster.MemberListAsync(new Etcd.MemberListRequest { Linearizable = true }, Bounded(CallMax))).Members;

    public async Task AddMember(string peerUrl) =>
        await _cluster.MemberAddAsync(new Etcd.MemberAddRequest { PeerURLs = { peerUrl } }, Bounded(MemberChangeMax));

    public async Task RemoveMember(ulong id) =>
        await _cluster.MemberRemoveAsync(new Etcd.MemberRemoveRequest { ID = id }, Bounded(MemberChangeMax));

    /// <summary>Returns all partitions that the member knows.</summary>
    public async Task<IReadOnlyList<Partition>> Partitions() =>
        (await _partitions.ListPartitionsAsync(new ListPartitionsRequest(), Bounded(CallMax))).Partitions;

    public async Task CreatePartition(string prefix, uint replicas) => await _partitions.CreatePartitionAsync(
        new CreatePartitionRequest { Prefix = StoreMessages.Bytes(prefix), ReplicaCount = replicas }, Bounded(PartitionChangeMax));

    public async Task MoveReplica(uint partition, ulong from, ulong to) => await _partitions.MoveReplicaAsync(
        new MoveReplicaRequest { PartitionId = partition, FromMemberId = from, ToMemberId = to }, Bounded(PartitionChangeMax));

    public async Task JoinPartition(uint partition) =>
        await _partitions.JoinPartitionAsync(new JoinPartitionRequest { PartitionId = partition }, Bounded(PartitionChangeMax));

    public async Task DropPartition(uint partition) =>
        await _partitions.DropPartitionAsync(new DropPartitionRequest { PartitionId = partition }, Bounded(PartitionChangeMax));

    public async Task DropLostPartition(uint partition) => await _partitions.DropPartitionAsync(
        new DropPartitionRequest { PartitionId = partition, Force = true }, Bounded(TimeSpan.FromMinutes(1)));

    /// <summary>Returns the revision up to which the history of the keys was compacted, or null if it is complete.</summary>
    public async Task<long?> FindCompacted(KeyRange range)
    {
        Etcd.WatchRequest create = new()
        {
            CreateRequest = new Etcd.WatchCreateRequest
            {
                Key = StoreMessages.Bytes(range.Key),
                RangeEnd = StoreMessages.Bytes(range.End),
                StartRevision = 1,
            },
        };
        using var stream = _watches.Watch(Bounded(CallMax));
        await Write(stream.RequestStream, create);
        while (await stream.ResponseStream.MoveNext(CancellationToken.None))
        {
            var response = stream.ResponseStream.Current;
            if (response.Canceled)
            {
                return response.CompactRevision;
            }

            if (response.Events.Count > 0)
            {
                return null;
            }
        }

        return null;
    }

    /// <summary>
    /// Writes to a stream, and reports a connection that fails during the write with the same exception as one that fails before or after
    /// it.
    /// </summary>
    /// <exception cref="RpcException">The connection failed.</exception>
    public static async Task Write<T>(IClientStreamWriter<T> stream, T message, CancellationToken stop = default)
    {
        try
        {
            await stream.WriteAsync(message, stop);
        }
        catch (IOException broken)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, broken.Message));
        }
    }

    private static CallOptions Bounded(TimeSpan limit, CancellationToken stop = default) =>
        new(deadline: DateTime.UtcNow + limit, cancellationToken: stop);
}
