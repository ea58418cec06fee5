using System.Net;
using Coordination.Discovery;
using Coordination.Fixtures.Dns;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The proxy as the DNS server of a machine.</summary>
public sealed class DnsTests
{
    private const string Orders = "orders.service.coordination";

    [Fact]
    public async Task Changes_of_the_registry_are_in_the_next_replies()
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("orders", "a", """{"address":"10.0.0.1","port":80}""");
        await using var proxy = await TestProxy.StartAsync(store.Url, Configure);
        Assert.Equal(["10.0.0.1"], (await Ask(proxy, Orders)).Answers);

        for (var change = 2; change < 30; change++)
        {
            var address = $"10.0.0.{change}";
            await store.Put("orders", "a", $$"""{"address":"{{address}}","port":80}""");
            await Eventually.Equal(address, async () => string.Join(' ', (await Ask(proxy, Orders)).Answers));
        }
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_proxy_answers_without_a_coordinator()
    {
        var folder = Directory.CreateTempSubdirectory("proxy-dns-");
        var ports = LoopbackPorts.Find();
        void ConfigureWithFile(ProxySettings settings)
        {
            Configure(settings);
            settings.Proxy.StateFile = Path.Combine(folder.FullName, "state");
        }

        TestProxy first;
        await using (var store = new TestStore(ports.ClientUrl))
        {
            await store.InitializeAsync();
            await store.Put("orders", "a", """{"address":"10.0.0.1","port":80}""");
            first = await TestProxy.StartAsync(ports.ClientUrl, ConfigureWithFile);
        }

        await using (first)
        {
            Assert.Equal(["10.0.0.1"], (await Ask(first, Orders)).Answers);

            // Only a stop waits until the state file is written.
            await first.Stop();
        }

        await using (var second = await TestProxy.StartAsync(ports.ClientUrl, ConfigureWithFile))
        {
            Assert.Equal(["10.0.0.1"], (await Ask(second, Orders)).Answers);
            Assert.Equal(ReplyCode.NoSuchName, (await Ask(second, "cart.service.coordination")).Code);
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Names_are_unknown_until_the_registry_responds()
    {
        await using var proxy = await TestProxy.StartAsync(LoopbackPorts.Find().ClientUrl, settings =>
        {
            Configure(settings);
            settings.Proxy.StartupWait = TimeSpan.Zero;
        });

        Assert.Equal(ReplyCode.ServerFailure, (await Ask(proxy, Orders)).Code);
        Assert.Equal(ReplyCode.NoError, (await Ask(proxy, "coordination")).Code);
    }

    [Fact]
    public async Task A_proxy_can_have_no_other_port()
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("orders", "a", """{"address":"10.0.0.1","port":80}""");
        var settings = new ProxySettings { Listen = [], Admin = [], LogLevel = LogLevel.Error };
        settings.Proxy.Coordinators.Add(store.Url);
        settings.Proxy.StateFile = null;
        settings.Proxy.StartupWait = TestProxy.StartupWait;
        Configure(settings);
        await using var application = ProxyApplication.Build(settings);

        await application.StartAsync(TestContext.Current.CancellationToken);

        Assert.Empty(application.Urls);
        Assert.Equal(["10.0.0.1"], (await Ask(application.Services, Orders)).Answers);
    }

    private static void Configure(ProxySettings settings) =>
        settings.Proxy.Dns = new DnsOptions { Listen = [new IPEndPoint(IPAddress.Loopback, 0)] };

    private static Task<ReceivedReply> Ask(TestProxy proxy, string name) => Ask(proxy.Services, name);

    private static Task<ReceivedReply> Ask(IServiceProvider services, string name) =>
        UdpClientSocket.AskAsync(services.GetRequiredService<DiscoveryHost>().DnsEndPoints[0], Question.Of(name, RecordType.Address));
}
