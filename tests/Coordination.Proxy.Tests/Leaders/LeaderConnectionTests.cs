using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tcp;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Leaders;

/// <summary>TCP connections to leaders, followers and named ports.</summary>
public sealed class LeaderConnectionTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Connections_wait_for_the_next_leader_and_those_to_the_former_one_are_closed(bool closes)
    {
        var service = $"db-{closes}";
        await using var one = new TcpBackend("one");
        await using var two = new TcpBackend("two");
        (string, string)[] settings = [("proxy.leader-wait", "1m"), .. closes ? [] : new[] { ("proxy.close.former-leader", "false") }];
        var (first, second) = (one.Of(service, settings) with { Election = "db" }, two.Of(service, settings) with { Election = "db" });
        await Register(first with { LeaderToken = new FencingToken(5) });
        await Register(second);
        await using var proxy = await Start(service, $"{service}/role=follower");
        using var old = await Connect(proxy, 0);
        using var reader = await Connect(proxy, 1);
        Assert.Equal(("one", "two"), (await old.Read(), await reader.Read()));

        await Register(first);
        await Eventually.Holds(() => proxy.Services.GetRequiredService<ServiceLeaders>().Find(service) is null);
        using var waiting = await Connect(proxy, 0);
        Assert.Equal("finishes", await old.Ask("finishes"));
        await Register(second with { LeaderToken = new FencingToken(6) });

        Assert.Equal(("two", "stays"), (await waiting.Read(), await reader.Ask("stays")));
        if (closes)
        {
            await Assert.ThrowsAsync<IOException>(old.Read);
        }
        else
        {
            Assert.Equal("stays", await old.Ask("stays"));
        }
    }

    [Fact]
    public async Task Connections_to_a_named_port_of_a_critical_instance_are_closed_only_on_request()
    {
        await using var backend = new TcpBackend("one");
        var ports = new Dictionary<string, int> { ["sql"] = backend.Port };
        var closing = backend.Of("closing", ("proxy.close.critical", "true")) with { Port = 1, Ports = ports };
        var keeping = backend.Of("keeping");
        await Register(closing);
        await Register(keeping);
        await using var proxy = await Start("closing/port=sql", "keeping");
        using var closed = await Connect(proxy, 0);
        using var kept = await Connect(proxy, 1);
        Assert.Equal(("one", "one"), (await closed.Read(), await kept.Read()));

        await Register(keeping with { Health = InstanceHealth.Critical });
        await Register(closing with { Health = InstanceHealth.Critical });

        await Assert.ThrowsAsync<IOException>(closed.Read);
        Assert.Equal("stays", await kept.Ask("stays"));
    }

    [Theory]
    [InlineData("db/follower")]
    [InlineData("db/role=replica")]
    [InlineData("db/port=a b")]
    [InlineData("db/role=any/role=leader")]
    public async Task A_wrong_selection_prevents_the_start(string service)
    {
        var failure = await Assert.ThrowsAsync<OptionsValidationException>(() => Start(service));

        Assert.Contains($"'{service}'. After the service, write /role=leader", failure.Message, StringComparison.Ordinal);
    }

    private static Task<TcpClientLine> Connect(TestProxy proxy, int port) =>
        TcpClientLine.ConnectAsync(proxy.Services.GetRequiredService<TcpRelays>().All[port].EndPoint);

    private Task<TestProxy> Start(params string[] services) => TestProxy.StartAsync(store.Url, settings =>
        Array.ForEach(services, service => settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), service))));

    private Task<long> Register(ServiceInstance instance) =>
        new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(instance, LeaseId.None, Token);
}
