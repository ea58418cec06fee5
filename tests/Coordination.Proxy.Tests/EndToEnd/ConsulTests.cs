using System.Net;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The proxy is the Consul agent of its machine.</summary>
public sealed class ConsulTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_proxy_without_other_ports_offers_the_API()
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("orders", "a", """{"address":"10.0.0.1","port":80}""");
        var address = new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next());
        var settings = new ProxySettings { Listen = [], Admin = [], LogLevel = LogLevel.Error };
        settings.Proxy.Coordinators.Add(store.Url);
        settings.Proxy.StateFile = null;
        settings.Proxy.ConsulListen = [address];
        settings.Proxy.ConsulDatacenter = "west";
        settings.Proxy.ConsulNode = "edge";
        await using var application = ProxyApplication.Build(settings);
        await application.StartAsync(Cancelled);
        using var client = new HttpClient { BaseAddress = new Uri($"http://{address}/v1/") };
        using var service = new StringContent("""{"Name":"cart","Tags":["blue"]}""");

        using var registered = await client.PutAsync("agent/service/register", service, Cancelled);

        Assert.Equal("""{"cart":["blue"],"orders":[]}""", await client.GetStringAsync("catalog/services?dc=west", Cancelled));
        Assert.Contains(
            "\"ServiceAddress\":\"127.0.0.1\"", await client.GetStringAsync("catalog/service/cart", Cancelled), StringComparison.Ordinal);
        Assert.Contains("\"cart\"", await client.GetStringAsync("catalog/node/edge", Cancelled), StringComparison.Ordinal);
        await application.StopAsync(Cancelled);
    }
}
