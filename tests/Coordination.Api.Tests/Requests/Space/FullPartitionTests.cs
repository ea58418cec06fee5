using System.Security.Cryptography;
using AlarmAction = Coordination.Protocol.Etcd.AlarmRequest.Types.AlarmAction;
using Coordination.EmbeddedNodes;
using Coordination.Api.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Hosting;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Requests.Space;

/// <summary>Tests what operators do about a partition that has reached its quota.</summary>
[Trait("Tier", "System")]
public sealed class FullPartitionTests
{
    private const int Quota = 4 * 1024 * 1024;
    private const int ValueSize = 128 * 1024;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_partition_refuses_writes_until_it_is_compacted_and_disarmed()
    {
        // With a retention of 0, the member does not disarm the alarm automatically.
        await using var node = await SingleNode.StartAsync(
            static options => options with { QuotaBytes = Quota, AutoCompaction = new(null, null) { KeptWhenFull = null } });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var maintenance = new Maintenance.MaintenanceClient(channel);
        var partition = (await node.Client.CreateAsync("b/")).Id;
        await FillAsync(channel, "b/");

        var alarm = Assert.Single((await AlarmsAsync(maintenance)).Alarms);
        Assert.Equal((node.Node.MemberId, AlarmType.Nospace), (alarm.MemberID, alarm.Alarm));
        Assert.Equal([node.Node.MemberId], (await node.Client.ListAsync())[1].FullMemberIds);
        var status = await maintenance.StatusAsync(new StatusRequest(), cancellationToken: Token);
        Assert.Equal([$"memberID:{alarm.MemberID} alarm:NOSPACE "], status.Errors);
        await node.Client.PutAsync("a");

        await node.Client.DeleteAsync("b/", "b0");
        await CompactAsync(channel, partition);
        await maintenance.DefragmentAsync(new DefragmentRequest(), cancellationToken: Token);
        Assert.True(node.Node.Services.GetRequiredService<PartitionHost>().Find(partition)!.SizeBytes < Quota / 4);
        await Assert.ThrowsAsync<RpcException>(() => node.Client.PutAsync("b/1"));
        Assert.Equal([alarm], (await AlarmsAsync(maintenance, AlarmAction.Deactivate, alarm)).Alarms);

        await node.Client.PutAsync("b/1");
        Assert.Empty((await AlarmsAsync(maintenance)).Alarms);
        Assert.Empty((await node.Client.ListAsync())[1].FullMemberIds);
    }

    [Fact]
    public async Task A_short_request_that_names_much_data_raises_no_alarm()
    {
        await using var node = await SingleNode.StartAsync(static options => options with { QuotaBytes = Quota });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var (keys, key) = (new KV.KVClient(channel), ByteString.CopyFromUtf8("key"));
        await keys.PutAsync(new PutRequest { Key = key, Value = ByteString.CopyFrom(new byte[ValueSize]) }, cancellationToken: Token);
        var copy = new RequestOp { RequestPut = new PutRequest { Key = key, IgnoreValue = true } };

        await Assert.ThrowsAsync<RpcException>(
            () => keys.TxnAsync(new TxnRequest { Success = { Enumerable.Repeat(copy, 100) } }, cancellationToken: Token).ResponseAsync);

        Assert.Empty((await AlarmsAsync(new Maintenance.MaintenanceClient(channel))).Alarms);
    }

    [Fact]
    public async Task Leases_and_keys_count_against_the_same_quota()
    {
        await using var node = await SingleNode.StartAsync();

        // The services grant leases on the partition that they get, and requests for keys go to the one that the stores find.
        var ofServices = node.Node.Services.GetRequiredService<LocalPartition>();

        Assert.Same(ofServices, node.Node.Services.GetRequiredService<PartitionStores>().FindLocal(0));
    }

    [Theory]
    [InlineData("nested put")]
    [InlineData("kept value")]
    [InlineData("permission")]
    public async Task Every_kind_of_write_stops_at_the_quota(string kind)
    {
        await using var node = await SingleNode.StartAsync(static options => options with { QuotaBytes = Quota });
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var (keys, auth) = (new KV.KVClient(channel), new Auth.AuthClient(channel));
        var large = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(ValueSize));
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("key"), Value = large };
        var inner = new TxnRequest { Success = { new RequestOp { RequestPut = put } } };
        var nested = new TxnRequest { Success = { new RequestOp { RequestTxn = inner } } };
        var permission = new Permission { Key = large };
        await keys.PutAsync(put, cancellationToken: Token);
        var roles = Enumerable.Range(0, Quota / ValueSize).Select(static number => $"role{number}").ToList();
        foreach (var role in roles)
        {
            await auth.RoleAddAsync(new() { Name = role }, cancellationToken: Token);
        }

        await AssertRefusedAsync(StatusCode.ResourceExhausted, async () =>
        {
            foreach (var role in roles)
            {
                Task write = kind switch
                {
                    "nested put" => keys.TxnAsync(nested, cancellationToken: Token).ResponseAsync,
                    "kept value" => keys.PutAsync(new() { Key = put.Key, IgnoreValue = true }, cancellationToken: Token).ResponseAsync,
                    _ => auth.RoleGrantPermissionAsync(new() { Name = role, Perm = permission }, cancellationToken: Token).ResponseAsync,
                };
                await write;
            }
        });

        await auth.RoleDeleteAsync(new() { Role = roles[0] }, cancellationToken: Token);
    }

    [Fact]
    public async Task Members_without_a_replica_show_and_disarm_the_alarm_too()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Configure = static options => options with { QuotaBytes = Quota };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        var client = new PartitionClient(cluster.Channel("n1"));
        var partition = await client.CreateAsync("b/", replicas: 1);
        var other = cluster.Names.First(name => cluster[name].MemberId != partition.Replicas[0].MemberId);
        await FillAsync(cluster.Channel(other), "b/");
        var maintenance = new Maintenance.MaintenanceClient(cluster.Channel(other));

        var alarm = Assert.Single((await AlarmsAsync(maintenance)).Alarms);
        Assert.Equal(partition.Replicas[0].MemberId, alarm.MemberID);
        await AlarmsAsync(maintenance, AlarmAction.Deactivate, alarm);

        Assert.Empty((await AlarmsAsync(maintenance)).Alarms);
    }

    [Fact]
    public async Task A_compaction_of_a_partition_has_the_revisions_of_that_partition()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var partition = (await node.Client.CreateAsync("b/")).Id;
        var first = (await node.Client.PutAsync("b/1")).Header.Revision;
        var second = (await node.Client.PutAsync("b/1")).Header.Revision;

        Assert.Equal(second, await CompactAsync(channel, partition));
        Assert.Equal(second, await CompactAsync(channel, partition));

        Assert.Equal("b/1", await node.Client.KeysAsync("b/", "b0"));
        await AssertRefusedAsync(StatusCode.OutOfRange, () => node.Client.RangeAsync("b/1", revision: first));
        await AssertRefusedAsync(StatusCode.OutOfRange, () => CompactAsync(channel, partition, first));
        await AssertRefusedAsync(StatusCode.OutOfRange, () => CompactAsync(channel, partition, second + 1));
        await AssertRefusedAsync(StatusCode.NotFound, () => CompactAsync(channel, partition + 1));
    }

    private static async Task AssertRefusedAsync(StatusCode code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<RpcException>(call)).StatusCode);

    private static async Task<AlarmResponse> AlarmsAsync(
        Maintenance.MaintenanceClient maintenance, AlarmAction action = AlarmAction.Get, AlarmMember? alarm = null) =>
        await maintenance.AlarmAsync(
            new AlarmRequest { Action = action, MemberID = alarm?.MemberID ?? 0, Alarm = alarm?.Alarm ?? AlarmType.None },
            cancellationToken: Token);

    private static async Task<long> CompactAsync(GrpcChannel channel, uint partition, long revision = 0) =>
        (await new Partitions.PartitionsClient(channel).CompactPartitionAsync(
            new CompactPartitionRequest { PartitionId = partition, Revision = revision }, cancellationToken: Token)).Revision;

    /// <summary>Puts values that cannot be compressed until the quota is reached.</summary>
    private static async Task FillAsync(GrpcChannel channel, string prefix)
    {
        var keys = new KV.KVClient(channel);
        var value = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(ValueSize));
        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var i = 0; i < 4 * Quota / ValueSize; i++)
            {
                var request = new PutRequest { Key = ByteString.CopyFromUtf8($"{prefix}{i}"), Value = value };
                await keys.PutAsync(request, cancellationToken: Token);
            }
        });
        Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Status.Detail);
    }
}
