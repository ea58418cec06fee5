using System.Net;
using System.Threading.Channels;
using Coordination.Proxy.Tests.EndToEnd;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Leaders;

/// <summary>Hosts with <c>WithLeaderElection</c> behind the proxy, and called by <c>HttpClient</c>.</summary>
public sealed class HandoverTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    [Trait("Tier", "System")]
    public Task Handovers_and_the_stop_of_a_leader_fail_no_request() => HandOverUnderLoad("orders", handovers: 3, clientsOfEachKind: 1);

    [Fact(Explicit = true)]
    [Trait("Tier", "System")]
    public Task Many_handovers_fail_no_request() => HandOverUnderLoad("many", handovers: 100, clientsOfEachKind: 4);

    [Fact]
    public async Task Traffic_reaches_the_new_leader_after_a_crash_while_the_old_one_is_still_registered()
    {
        static void Configure(IServiceCollection services) =>
            services.Configure<ServiceRegistrationSettings>("crash", static instance => instance.TimeToLive = TimeSpan.FromMinutes(10));

        await using var proxy = await TestProxy.StartAsync(store.Url);
        await using var first = await LeaderHost.StartAsync(store.Url, "crash", "0", Configure);
        await Service("crash").UntilLeader("0");
        await using var second = await LeaderHost.StartAsync(store.Url, "crash", "1");
        await Service("crash").UntilCandidates(2);
        await proxy.UntilDestinations("crash", 2);
        var write = WriteLoad.Post(proxy.Client, "/crash/write");
        Assert.Equal("0 before", await write("before"));

        await first.KillAsync();
        await Service("crash").ExpireLeaderAsync();
        await Service("crash").UntilLeader("1");

        Assert.Equal("1 after", await write("after"));
        Assert.NotNull((await store.Client.KeyValues.GetAsync("services/crash/0", cancellationToken: Token)).KeyValue);
    }

    [Fact]
    public async Task A_leader_finishes_its_requests_before_it_resigns_and_refuses_others()
    {
        static void Configure(IServiceCollection services) =>
            services.Configure<LeaderServiceSettings>("slow", static election => election.HandoverTimeout = Long);

        await using var first = await LeaderHost.StartAsync(store.Url, "slow", "a", Configure);
        var token = (await Service("slow").UntilLeader("a")).LeaderToken!.Value.Value;
        await using var second = await LeaderHost.StartAsync(store.Url, "slow", "b", Configure);
        await Service("slow").UntilCandidates(2);
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await Send(second, HttpMethod.Post, "/write"));
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await Send(second, HttpMethod.Get, "/read", $"{token}"));
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await Send(first, HttpMethod.Post, "/write", $"{token - 1}"));
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await Send(first, HttpMethod.Get, "/read", "no number"));
        Assert.Equal(HttpStatusCode.OK, await Send(second, HttpMethod.Get, "/read"));
        TaskCompletionSource entered = new(), released = new();
        first.Writing = () => entered.TrySetResult() ? released.Task : Task.CompletedTask;
        var slow = Send(first, HttpMethod.Post, "/write", $"{token}");
        await entered.Task.WaitAsync(Token);

        var handover = Service("slow").Election.HandOverAsync("b", Long, Token);
        await Eventually.Equal(HttpStatusCode.MisdirectedRequest, () => Send(first, HttpMethod.Post, "/write"));

        Assert.Null(await Registry.FindLeaderAsync("slow", Token));
        Assert.False(handover.IsCompleted);
        released.SetResult();
        Assert.Equal(HttpStatusCode.OK, await slow);
        Assert.Equal((await handover).FencingToken, (await Service("slow").UntilLeader("b")).LeaderToken);
    }

    [Fact]
    public async Task The_work_of_a_leader_service_shares_the_leadership_and_a_critical_instance_is_no_candidate()
    {
        var epochs = Channel.CreateUnbounded<FencingToken>();
        var check = new SwitchedCheck { Interval = TimeSpan.FromMilliseconds(20) };
        await using var host = await LeaderHost.StartAsync(store.Url, "shared", "a", services =>
        {
            services.AddLeaderService(
                "shared", async (_, leadership, token) => await epochs.Writer.WriteAsync(leadership.FencingToken, token));
            services.Configure<ServiceRegistrationSettings>("shared", instance => instance.Checks.Add(check));
            Assert.Throws<ArgumentException>(() => services.AddLeaderService("shared", static (_, _, _) => Task.CompletedTask));
        });
        var first = await Service("shared").UntilLeader("a");
        Assert.Equal(("elections/shared", await epochs.Reader.ReadAsync(Token)), (first.Election, first.LeaderToken));

        check.Health = InstanceHealth.Critical;
        await Service("shared").UntilCandidates(0);
        Assert.Null(await Registry.FindLeaderAsync("shared", Token));
        check.Health = InstanceHealth.Passing;

        Assert.True((await Service("shared").UntilLeader("a")).LeaderToken > first.LeaderToken);
        Assert.False(epochs.Reader.TryRead(out _));
    }

    private async Task HandOverUnderLoad(string service, int handovers, int clientsOfEachKind)
    {
        void Configure(IServiceCollection services) =>
            services.Configure<LeaderServiceSettings>(service, static election => election.HandoverTimeout = Long);

        await using var first = await LeaderHost.StartAsync(store.Url, service, "0", Configure);
        await Service(service).UntilLeader("0");
        await using var second = await LeaderHost.StartAsync(store.Url, service, "1", Configure);
        await using var third = await LeaderHost.StartAsync(store.Url, service, "2", Configure);
        LeaderHost[] hosts = [first, second, third];
        await Service(service).UntilCandidates(hosts.Length);
        await new ConfigurationDocument(store.Client.Root, $"config/{service}").PublishAsync(
            $$"""{"routes":[{"name":"rpc","service":"{{service}}","grpc":["{{GrpcEcho.Service}}"],"port":"grpc","order":-1}]}""", Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings =>
        {
            settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")];
            settings.Proxy.ConfigurationName = service;
        });
        await using var application = LeaderClientTests.Build(store.Client);
        using var direct = application.GetRequiredService<IHttpClientFactory>().CreateClient();
        using var proxied = GrpcChannel.ForAddress(proxy.Http2Url);
        using var discovered = GrpcChannel.ForAddress($"http://_grpc.leader.{service}", new GrpcChannelOptions { HttpClient = direct });
        Func<string, Task<string>>[] kinds =
        [
            WriteLoad.Post(proxy.Client, $"/{service}/write"), WriteLoad.Post(direct, $"http://leader.{service}/write"), Call(proxied),
            Call(discovered),
        ];
        await using var load = new WriteLoad([.. kinds.SelectMany(kind => Enumerable.Repeat(kind, clientsOfEachKind))]);
        await load.WaitForRequests(2);
        var leader = 0;

        for (var round = 0; round < handovers; round++)
        {
            leader = (leader + 2) % hosts.Length;
            await Service(service).Election.HandOverAsync($"{leader}", Long, Token);
            await Service(service).UntilCandidates(hosts.Length);
            await load.WaitForRequests(2);
        }

        await hosts[leader].StopAsync();
        await load.WaitForRequests(2);
        await load.DisposeAsync();

        Assert.Empty(load.Failures);
        string[] writers = [.. load.Successes.Select(static success => success.Response.Split(' ')).Where(static words => words.Length > 1)
            .Select(static words => words[0])];
        Assert.Equal(["0", "1", "2"], writers.Distinct().Order());

        static Func<string, Task<string>> Call(GrpcChannel channel) =>
            async text => await channel.CreateCallInvoker().AsyncUnaryCall(GrpcEcho.Unary, null, default, text);
    }

    private ElectedService Service(string name) => new(store.Client, name, Token);

    private static async Task<HttpStatusCode> Send(LeaderHost host, HttpMethod method, string path, string? token = null)
    {
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(method, new Uri(host.Url, path));
        if (token is not null)
        {
            request.Headers.Add(ServiceLeader.TokenHeader, token);
        }

        using var response = await client.SendAsync(request, Token);
        return response.StatusCode;
    }

    private sealed class SwitchedCheck : HealthCheck
    {
        public InstanceHealth Health { get; set; }

        public override Task<HealthReport> CheckAsync(CancellationToken cancellationToken) => Task.FromResult(new HealthReport(Health));
    }
}
