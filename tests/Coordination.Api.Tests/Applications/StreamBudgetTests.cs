using System.Net;
using System.Text;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using static Coordination.Api.Tests.Applications.BudgetCluster;
using WatchCall = Grpc.Core.AsyncDuplexStreamingCall<Coordination.Protocol.Etcd.WatchRequest, Coordination.Protocol.Etcd.WatchResponse>;

namespace Coordination.Api.Tests.Applications;

public sealed class StreamBudgetTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Leaked_streams_and_watches_end_at_the_budget_and_leave_the_renewals()
    {
        await using var cluster = await StartAsync();
        await using var shop = await cluster.AddAsync("shop", "streams=1", "watches=2");
        var lease = await shop.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token);
        var watches = new Watch.WatchClient(await cluster.SignInAsync("shop"));
        using (var first = watches.Watch(cancellationToken: Token))
        {
            Assert.False((await CreateAsync(first)).Canceled);
            Assert.False((await CreateAsync(first)).Canceled);
            Assert.Contains("'coordctl app budget shop watches=4'", (await CreateAsync(first)).CancelReason, StringComparison.Ordinal);

            using var second = watches.Watch(cancellationToken: Token);
            await RefusesAsync(StatusCode.ResourceExhausted, "'coordctl app budget shop streams=2'", second.ResponseStream.MoveNext(Token));
            await shop.Leases.RenewAsync(lease.Id, Token);
        }

        await Eventually.Holds(async () => (await cluster.UsageAsync("shop", "streams")).Used == 0);
        Assert.Equal(0, (await cluster.UsageAsync("shop", "watches")).Used);
        using var third = watches.Watch(cancellationToken: Token);
        Assert.False((await CreateAsync(third)).Canceled);
    }

    [Fact]
    public async Task An_eviction_ends_idle_streams_and_refuses_all_requests_of_one_application()
    {
        await using var cluster = await StartAsync();
        await using var other = await cluster.AddAsync("blog");
        await using var shop = await cluster.AddAsync("shop");
        var calls = await cluster.SignInAsync("shop");
        using var watch = new Watch.WatchClient(calls).Watch(cancellationToken: Token);
        using var renewals = new Lease.LeaseClient(calls).LeaseKeepAlive(cancellationToken: Token);
        await CreateAsync(watch);
        await renewals.RequestStream.WriteAsync(new() { ID = 1 }, Token);
        Assert.True(await renewals.ResponseStream.MoveNext(Token));

        await cluster.RecordAsync("shop", "coordination/grants/state evicted");

        await RefusesAsync(StatusCode.Unavailable, "reconnect", watch.ResponseStream.MoveNext(Token));
        await RefusesAsync(StatusCode.Unavailable, "reconnect", renewals.ResponseStream.MoveNext(Token));
        await RefusesAsync(
            StatusCode.PermissionDenied, "'coordctl app admit shop'",
            new Lease.LeaseClient(calls).LeaseGrantAsync(new() { TTL = 60 }, cancellationToken: Token).ResponseAsync);
        await other.KeyValues.PutAsync("blog/a", "", null, Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_wait_of_the_v2_API_or_of_Consuls_API_counts_as_a_stream_until_an_eviction_ends_it(bool isConsul)
    {
        var consul = new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next());
        await using var cluster = await StartAsync(configure: options => options with { HasV2 = true, ConsulListen = [consul] });
        await using var shop = await cluster.AddAsync("shop", "streams=1");
        await new Users(cluster.Root).GrantAsync("coordination:app:shop", "\0", "\0");
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"shop:{Users.Password}")));
        var wait = isConsul
            ? new Uri($"http://{consul}/v1/kv/shop/a?index=1")
            : new Uri(cluster.Members["n1"].ClientUrl, "/v2/keys/shop/a?wait=true");

        var first = http.GetAsync(wait, Token);
        await Eventually.Holds(async () => (await cluster.UsageAsync("shop", "streams")).Used == 1);
        using var second = await http.GetAsync(wait, Token);
        await cluster.RecordAsync("shop", "coordination/grants/state evicted");

        Assert.Contains("streams=2", await second.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
        await Assert.ThrowsAsync<HttpRequestException>(() => first);
        await Eventually.Holds(async () => (await cluster.UsageAsync("shop", "streams")).Used == 0);
    }

    [Fact]
    public async Task Metrics_and_the_log_name_the_application()
    {
        using var logs = new CapturedLogs();
        await using var cluster = await StartAsync(
            configure: static options => options with { WarningUnaryRequestDuration = TimeSpan.FromTicks(1) }, logs: logs);
        await using var shop = await cluster.AddAsync("shop", "leases=1", "later=5");
        await shop.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token);
        await ExceedsAsync("leases=1", shop.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token));

        using var http = new HttpClient();
        var metrics = (await http.GetStringAsync(new Uri(cluster.Members["n1"].ClientUrl, "/metrics"), Token)).Split('\n');

        Assert.Contains("""coordination_application_usage{application="shop",budget="leases"} 1""", metrics);
        Assert.Contains("""coordination_application_budget{application="shop",budget="leases"} 1""", metrics);
        Assert.Contains("""coordination_application_refusals_total{application="shop",budget="leases"} 1""", metrics);
        Assert.Contains("""coordination_application_requests_total{application="shop"} 2""", metrics);
        Assert.Contains(logs.Warnings, static line => line.Contains("Its application is shop.", StringComparison.Ordinal));
        Assert.Contains(logs.Warnings, static line => line.Contains("used up its budget leases=1", StringComparison.Ordinal));
    }

    private static async Task<WatchResponse> CreateAsync(WatchCall call)
    {
        await call.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8("shop/a") } }, Token);
        Assert.True(await call.ResponseStream.MoveNext(Token));
        return call.ResponseStream.Current;
    }
}
