using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using MoveLeaderRequest = Coordination.Protocol.V1.MoveLeaderRequest;
using Partition = Coordination.Protocol.V1.Partition;

namespace Coordination.EmbeddedNodes;

/// <summary>What a client of one member does to keys, leases and partitions, in few words.</summary>
internal sealed class PartitionClient(CallInvoker calls)
{
    /// <summary>Repeats a request that times out or meets an election.</summary>
    public static readonly WaitOptions Busy = WaitOptions.Despite<RpcException>(static busy => busy.StatusCode == StatusCode.Unavailable);

    private readonly KV.KVClient _kv = new(calls);
    private readonly Lease.LeaseClient _leases = new(calls);
    private readonly Partitions.PartitionsClient _partitions = new(calls);

    public PartitionClient(ChannelBase channel)
        : this(channel.CreateCallInvoker())
    {
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public Task<Partition> CreateAsync(string prefix, uint replicas = 0)
    {
        var request = new CreatePartitionRequest { Prefix = ByteString.CopyFromUtf8(prefix), ReplicaCount = replicas };
        return FinishAsync(
            async () => (await _partitions.CreatePartitionAsync(request, cancellationToken: Token)).Partition,
            created => created.Prefix == request.Prefix);
    }

    public async Task DropAsync(uint partition, bool force = false) => await _partitions.DropPartitionAsync(
        new DropPartitionRequest { PartitionId = partition, Force = force }, cancellationToken: Token);

    public async Task<uint> JoinAsync(uint partition) => (await _partitions.JoinPartitionAsync(
        new JoinPartitionRequest { PartitionId = partition }, cancellationToken: Token)).PartitionId;

    public async Task<Partition> RepairAsync(uint partition)
    {
        var listed = await Eventually.Returns(ListAsync, static _ => true, options: Busy);
        var prefix = listed.SingleOrDefault(one => one.Id == partition)?.Prefix;
        return await FinishAsync(() => RequestRepairAsync(partition), next => next.Id > partition && next.Prefix == prefix);
    }

    /// <summary>Sends one request for a repair.</summary>
    public async Task<Partition> RequestRepairAsync(uint partition) => (await _partitions.RepairPartitionAsync(
        new RepairPartitionRequest { PartitionId = partition }, cancellationToken: Token)).Partition;

    /// <summary>Moves a leader. On a busy machine, a request can time out or meet an election, and is repeated.</summary>
    public Task MoveLeaderAsync(uint partition, ulong member) => Eventually.Succeeds(
        async () => await _partitions.MoveLeaderAsync(
            new MoveLeaderRequest { PartitionId = partition, MemberId = member }, cancellationToken: Token),
        Busy);

    public async Task<Partition> MoveReplicaAsync(uint partition, ulong from, ulong to) => (await _partitions.MoveReplicaAsync(
        new MoveReplicaRequest { PartitionId = partition, FromMemberId = from, ToMemberId = to }, cancellationToken: Token)).Partition;

    public async Task<IReadOnlyList<Partition>> ListAsync() =>
        (await _partitions.ListPartitionsAsync(new ListPartitionsRequest(), cancellationToken: Token)).Partitions;

    /// <summary>Every partition, in words.</summary>
    public async Task<string> DescribeAsync() => string.Join(' ', (await ListAsync()).Select(static partition =>
        $"{partition.Id}:{partition.Prefix.ToStringUtf8()}:{partition.Replicas.Count}:{partition.Stage}"));

    public async Task<PutResponse> PutAsync(string key, string value = "v", long lease = 0) => await _kv.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), Lease = lease },
        cancellationToken: Token);

    public async Task<TxnResponse> TxnAsync(params PutRequest[] puts)
    {
        var txn = new TxnRequest();
        txn.Success.AddRange(puts.Select(static put => new RequestOp { RequestPut = put }));
        return await _kv.TxnAsync(txn, cancellationToken: Token);
    }

    public async Task<RangeResponse> RangeAsync(string key, string end = "", long revision = 0) => await _kv.RangeAsync(
        new RangeRequest { Key = ByteString.CopyFromUtf8(key), RangeEnd = ByteString.CopyFromUtf8(end), Revision = revision },
        cancellationToken: Token);

    /// <summary>The keys of a range, in words.</summary>
    public async Task<string> KeysAsync(string key, string end) =>
        string.Join(' ', (await RangeAsync(key, end)).Kvs.Select(static kv => kv.Key.ToStringUtf8()));

    public async Task<long> DeleteAsync(string key, string end = "") => (await _kv.DeleteRangeAsync(
        new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key), RangeEnd = ByteString.CopyFromUtf8(end) },
        cancellationToken: Token)).Deleted;

    public async Task<long> GrantAsync(long ttl, long id = 0) =>
        (await _leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = ttl, ID = id }, cancellationToken: Token)).ID;

    public async Task RevokeAsync(long lease) =>
        await _leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease }, cancellationToken: Token);

    /// <summary>The keys of a lease, in words.</summary>
    public async Task<string> LeaseKeysAsync(long lease)
    {
        var found = await _leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease, Keys = true }, cancellationToken: Token);
        return string.Join(' ', found.Keys.Select(static key => key.ToStringUtf8()));
    }

    public static async Task AssertRefusedAsync(StatusCode code, string reason, Func<Task> call)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(call);
        Assert.Equal((code, reason), (refusal.StatusCode, refusal.Status.Detail));
    }

    public static PutRequest Put(string key, long lease = 0) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8("v"), Lease = lease };

    /// <summary>
    /// Waits for the partition that a change creates. On a busy machine, the change outlasts its request, and continues, or it has to be
    /// requested again.
    /// </summary>
    private async Task<Partition> FinishAsync(Func<Task<Partition>> change, Func<Partition, bool> isCreated)
    {
        Partition? created = null;
        var isRepeated = false;
        await Eventually.FindsNoProblem(async () =>
        {
            try
            {
                created = await change();
                return null;
            }
            catch (RpcException busy) when (
                busy.StatusCode == StatusCode.Unavailable || (isRepeated && busy.StatusCode != StatusCode.ResourceExhausted))
            {
                // If an earlier request had an effect, another one is refused.
                isRepeated = true;
                created = (await ListAsync()).SingleOrDefault(partition => partition.Stage == Stage.Serving && isCreated(partition));
                return created is null ? $"the change has not ended: {busy.Status}. Partitions: {await DescribeAsync()}" : null;
            }
        });
        return created!;
    }
}
