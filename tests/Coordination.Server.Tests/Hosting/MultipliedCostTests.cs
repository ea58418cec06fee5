using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests a member with 256 MiB against cheap requests whose cost is multiplied by partitions, watches or stored values.</summary>
[Trait("Tier", "System")]
public sealed class MultipliedCostTests
{
    private static readonly ServerCommand Server = new(CoordinatorExecutable.Find()) { Runner = ["env", "-u", "DOTNET_GCgen0size"] };
    private static readonly WaitOptions Busy =
        WaitOptions.Despite<RpcException>(static refusal => refusal.Status.Detail == "etcdserver: too many requests");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_logs_of_all_partitions_fit_into_memory_also_after_a_crash()
    {
        const int Partitions = 16;
        const int Puts = 800;
        await using var cluster = await StartAsync();
        using var channel = cluster.Ports[0].OpenChannel();
        var client = new PartitionClient(channel);
        for (var partition = 0; partition < Partitions; partition++)
        {
            await client.CreateAsync($"{partition}/");
        }

        var value = new string('v', 15_000);
        await Task.WhenAll(Enumerable.Range(0, Partitions).Select(async partition =>
        {
            for (var put = 0; put < Puts; put++)
            {
                await Eventually.Succeeds(() => client.PutAsync($"{partition}/key", value), Busy);
            }
        }));

        using var restarted = await RestartAsync(cluster);
        Assert.Equal(Puts, (await new PartitionClient(restarted).RangeAsync("0/key")).Kvs[0].Version);
    }

    [Fact]
    public async Task Puts_that_keep_a_pending_value_count_against_the_quota()
    {
        await using var cluster = await StartAsync($"--quota-backend-bytes={16 << 20}");
        using var channel = cluster.Ports[0].OpenChannel();
        await new PartitionClient(channel).PutAsync("key");
        var value = new byte[1_400_000];
        new Random(1).NextBytes(value);
        var large = new RequestOp { RequestPut = new PutRequest { Key = Key("key"), Value = ByteString.CopyFrom(value) } };
        var copy = new RequestOp { RequestPut = new PutRequest { Key = Key("key"), IgnoreValue = true } };
        var nested = new RequestOp { RequestTxn = new TxnRequest { Success = { copy } } };
        var batch = new WriteBatchRequest { Writes = { large, Enumerable.Range(0, 127).Select(i => i % 2 == 0 ? copy : nested) } };

        var response = await new Batches.BatchesClient(channel).WriteAsync(batch, cancellationToken: Token);

        Assert.InRange(response.Results.Count(static result => result.Code == 0), 2, 16);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_catches_up_on_short_entries_that_copy_large_values()
    {
        const int Keys = 170;
        await using var cluster = await StartAsync("--election-timeout=5000", members: 3);
        using var channel = cluster.Ports[0].OpenChannel();
        var (keys, value) = (new KV.KVClient(channel), ByteString.CopyFrom(new byte[1_000_000]));
        await PutAllAsync(static key => new PutRequest { Key = key });
        await cluster.Kill(2, Token);
        await PutAllAsync(static key => new PutRequest { Key = key, IgnoreValue = true });

        cluster.Start(2);

        await cluster.Serves(2, Token);
        using var follower = cluster.Ports[2].OpenChannel();
        var last = await Eventually.Returns(
            () => new PartitionClient(follower).RangeAsync($"{Keys - 1}"), static _ => true, options: WaitOptions.Despite<RpcException>());
        Assert.InRange(last.Kvs[0].Version, 2, long.MaxValue);

        async Task PutAllAsync(Func<ByteString, PutRequest> create)
        {
            foreach (var put in Enumerable.Range(0, Keys).Select(key => create(Key($"{key}"))))
            {
                // The killed member may have been the leader.
                put.Value = put.IgnoreValue ? ByteString.Empty : value;
                await Eventually.Succeeds(
                    () => keys.PutAsync(put, cancellationToken: Token).ResponseAsync, WaitOptions.Despite<RpcException>());
            }
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_deletion_reaches_thousands_of_overlapping_ranges()
    {
        const int Keys = 9_000;
        await using var cluster = await StartAsync();
        using var channel = cluster.Ports[0].OpenChannel();
        var client = new PartitionClient(channel);
        foreach (var puts in Enumerable.Range(0, Keys).Select(static key => PartitionClient.Put($"a/{key}")).Chunk(100))
        {
            await client.TxnAsync(puts);
        }

        using var stream = new Watch.WatchClient(channel).Watch(cancellationToken: Token);
        for (var watch = 0; watch < 3_000; watch++)
        {
            var creation = new WatchCreateRequest { Key = Key("a/"), RangeEnd = Key($"a/z{watch}") };
            await stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = creation }, Token);
            Assert.True(await stream.ResponseStream.MoveNext(Token));
        }

        await client.DeleteAsync("a/", "a0");

        var responses = stream.ResponseStream.ReadAllAsync(Token).Take(100).Select(static response => response.Events.Count);
        Assert.Equal(Enumerable.Repeat(Keys, 100), await responses.ToListAsync(Token));
    }

    [Fact]
    public async Task Leaked_streams_count_with_their_headers()
    {
        await using var cluster = await StartAsync();
        using var channel = cluster.Ports[0].OpenChannel();
        var headers = new Metadata { { "baggage", new string('b', 16_000) } };

        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var opened = 0; opened < 2_000; opened++)
            {
                var stream = new Lease.LeaseClient(channel).LeaseKeepAlive(headers, cancellationToken: Token);

                // If the write fails, the read has the reason.
                await stream.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = 1 }, Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                await stream.ResponseStream.MoveNext(Token);
            }
        });

        Assert.Equal("etcdserver: too many requests", refusal.Status.Detail);
    }

    [Fact]
    public async Task A_partition_for_a_few_very_long_keys_is_refused()
    {
        await using var cluster = await StartAsync();
        using var channel = cluster.Ports[0].OpenChannel();
        var client = new PartitionClient(channel);
        foreach (var puts in Enumerable.Range(0, 9_900).Select(static key => PartitionClient.Put($"a/{key}".PadRight(5_200))).Chunk(50))
        {
            await Eventually.Succeeds(() => client.TxnAsync(puts), Busy);
        }

        var refusal = await Assert.ThrowsAsync<RpcException>(() => client.CreateAsync("a/"));

        Assert.Contains("moving 9900 keys needs", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_end_of_a_lease_does_not_copy_all_its_long_keys()
    {
        await using var cluster = await StartAsync();
        using var channel = cluster.Ports[0].OpenChannel();
        var client = new PartitionClient(channel);
        var lease = await client.GrantAsync(ttl: 600);
        foreach (var puts in Enumerable.Range(0, 9_900).Select(key => PartitionClient.Put($"a/{key}".PadRight(5_200), lease)).Chunk(50))
        {
            await Eventually.Succeeds(() => client.TxnAsync(puts), Busy);
        }

        var before = ReadPeakMegabytes(cluster[0]);
        await client.RevokeAsync(lease);

        // The names have 49 MiB.
        TestContext.Current.TestOutputHelper!.WriteLine($"peak: {before} MiB, then {ReadPeakMegabytes(cluster[0])} MiB");
        Assert.InRange(ReadPeakMegabytes(cluster[0]) - before, 0, 40);
        using var restarted = await RestartAsync(cluster);
        Assert.Empty(await new PartitionClient(restarted).KeysAsync("a/", "a0"));
    }

    private static long ReadPeakMegabytes(ServerProcess server)
    {
        using var process = System.Diagnostics.Process.GetProcessById(server.FindId()!.Value);
        return process.PeakWorkingSet64 >> 20;
    }

    private static ByteString Key(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<ServerCluster> StartAsync(string? flag = null, int members = 1)
    {
        string[] flags = [$"--memory-limit-bytes={256 << 20}", .. flag is null ? Array.Empty<string>() : [flag]];
        var cluster = new ServerCluster(Server, members) { FlagsOf = _ => flags };
        await Task.WhenAll(Enumerable.Range(0, members).Select(async member =>
        {
            cluster.Start(member);
            await cluster.Serves(member, Token);
        }));
        return cluster;
    }

    private static async Task<GrpcChannel> RestartAsync(ServerCluster cluster)
    {
        await cluster.Kill(0, Token);
        cluster.Start(0);
        await cluster.Serves(0, Token);
        return cluster.Ports[0].OpenChannel();
    }
}
