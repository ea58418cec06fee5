using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Server.Tests.Hosting;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Compaction;

/// <summary>Tests that data cannot take the space of sessions, and that sessions cannot take more than their reserve.</summary>
[Trait("Tier", "System")]
public sealed class SpaceReserveTests : IAsyncLifetime
{
    private const int Quota = 4 << 20;

    private SingleNode _single = null!;
    private GrpcChannel _channel = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private PartitionClient Keys => _single.Client;

    public async ValueTask InitializeAsync()
    {
        _single = await SingleNode.StartAsync(static options => options with { QuotaBytes = Quota });
        _channel = GrpcChannel.ForAddress(_single.Node.ClientUrl);
    }

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        await _single.DisposeAsync();
    }

    [Fact]
    public async Task A_full_store_accepts_only_small_keys_with_short_leases()
    {
        var (brief, lasting) = (await Keys.GrantAsync(600), await Keys.GrantAsync(601));
        await Keys.PutAsync("plain");
        await FillAsync();

        var first = await Keys.PutAsync("a", "1", brief);
        var second = await PutAsync(new() { Key = ByteString.CopyFromUtf8("a"), IgnoreLease = true, IgnoreValue = true, PrevKv = true });

        Assert.Equal((first.Header.Revision + 1, "1"), (second.Header.Revision, second.PrevKv.Value.ToStringUtf8()));
        await AssertFullAsync(() => Keys.GrantAsync(10));
        await AssertFullAsync(() => Keys.PutAsync("b"));
        await AssertFullAsync(() => Keys.PutAsync("b", lease: lasting));
        await AssertFullAsync(() => Keys.PutAsync("b", new string('v', 9_000), brief));
        await AssertFullAsync(() => Keys.TxnAsync(PartitionClient.Put("b", brief), PartitionClient.Put("c")));
        await AssertFullAsync(() => PutAsync(new() { Key = ByteString.CopyFromUtf8("plain"), IgnoreLease = true }));
        await PartitionClient.AssertRefusedAsync(
            StatusCode.NotFound, "etcdserver: requested lease not found", () => Keys.PutAsync("b", lease: 1));
    }

    [Fact]
    public async Task Other_partitions_get_leases_although_keys_have_filled_the_reserve_of_partition_0()
    {
        await Keys.CreateAsync("locks/");
        await FillAsync();
        await FillAsync(7_000, await Keys.GrantAsync(600));

        await Keys.PutAsync("locks/a", lease: await Keys.GrantAsync(60));

        Assert.InRange(_single.Node.Foundation.Store.Default.SizeBytes, Quota, 2 * Quota);
    }

    [Theory]
    [InlineData("POST", "/v1/sessions", "{}")]
    [InlineData("PUT", "/v1/services/db/instances/a", """{"address":"127.0.0.1","port":5432}""")]
    public async Task The_HTTP_API_uses_the_reserve(string method, string path, string body)
    {
        await FillAsync();
        using var http = new HttpClient { BaseAddress = _single.Node.ClientUrl };
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = new StringContent(body) };

        using var response = await http.SendAsync(request, Token);

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task A_lock_delay_is_written_and_ends_in_a_full_store()
    {
        await FillAsync();
        await using var client = new Client.CoordinationClient($"{_single.Node.ClientUrl}");
        var mutex = new Recipes.DistributedMutex(client.Root, "a", new() { LockDelay = TimeSpan.FromSeconds(1) });
        await using var lost = await mutex.AcquireAsync(Token);

        await client.KeyValues.DeleteAsync(lost.Key, null, Token);

        await using var next = await mutex.AcquireAsync(Token);
        Assert.True(next.FencingToken > lost.FencingToken);
        await AssertFullAsync(() => Keys.PutAsync("b.delay"));
    }

    [Fact]
    public async Task A_lease_from_the_reserve_survives_a_restart()
    {
        await FillAsync();
        var lease = await GrantAsync();
        await Keys.PutAsync("a", lease: lease);

        await _single.RestartAsync();

        Assert.Equal("a", await Keys.LeaseKeysAsync(lease));
    }

    [Theory]
    [InlineData("an earlier release")]
    [InlineData("an alarm of a client")]
    public async Task The_reserve_is_closed_by(string cause)
    {
        var (lease, member) = (await GrantAsync(), _single.Node.MemberId);
        await FillAsync();
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = member, Alarm = AlarmType.Nospace };

        await (cause == "an earlier release"
            ? (Task)_single.Node.Foundation.Store.Default.Metadata.TryWriteAsync([MemberRows.WriteFeatures(member, 14)])
            : new Maintenance.MaintenanceClient(_channel).AlarmAsync(alarm, cancellationToken: Token).ResponseAsync);

        await AssertFullAsync(GrantAsync);
        await AssertFullAsync(() => Keys.PutAsync("a", lease: lease));
    }

    private static Task AssertFullAsync(Func<Task> call) =>
        PartitionClient.AssertRefusedAsync(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded", call);

    private async Task<long> GrantAsync() =>
        (await new Lease.LeaseClient(_channel).LeaseGrantAsync(new() { TTL = 600, ForSession = true }, cancellationToken: Token)).ID;

    private Task<PutResponse> PutAsync(PutRequest put) => new KV.KVClient(_channel).PutAsync(put, cancellationToken: Token).ResponseAsync;

    private Task FillAsync(int valueBytes = 100_000, long lease = 0) => AssertFullAsync(async () =>
    {
        for (var bytes = 0; bytes < 4 * Quota; bytes += valueBytes)
        {
            await PutAsync(new() { Key = SmallDisks.Noise(20, "data/"), Value = SmallDisks.Noise(valueBytes), Lease = lease });
        }
    });
}
