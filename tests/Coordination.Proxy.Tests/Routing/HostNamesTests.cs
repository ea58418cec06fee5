using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Routing;

public sealed class HostNamesTests(TestStore store) : IClassFixture<TestStore>
{
    [Theory]
    [InlineData("Shop.Example", "shop.example")]
    [InlineData("shop.example.", "shop.example")]
    [InlineData("shop.example.:8080", "shop.example:8080")]
    [InlineData("BÜCHER.example", "bücher.example")]
    [InlineData("xn--bcher-kva.example", "bücher.example")]
    [InlineData("*.xn--bcher-kva.example:80", "*.bücher.example:80")]
    [InlineData("my_service", "my_service")]
    [InlineData("xn--0.example", null)]
    [InlineData("a b", null)]
    [InlineData("a..b", null)]
    [InlineData(".", null)]
    [InlineData("", null)]
    [InlineData(null, null)]
    public void Each_form_of_a_host_is_the_same_host(string? declared, string? host) => Assert.Equal(host, HostNames.Find(declared));

    [Fact]
    public void An_invalid_label_does_not_hide_an_international_one() =>
        Assert.True(HostNames.Matches("*.bücher.example", HostNames.Decode("XN--0.XN--bcher-kva.example")));

    [Theory]
    [InlineData("idn-unicode", "bücher.one.example", "xn--bcher-kva.one.example")]
    [InlineData("idn-ascii", "xn--bcher-kva.two.example", "xn--bcher-kva.two.example")]
    [InlineData("idn-wildcard", "*.bücher.three.example", "shop.xn--bcher-kva.three.example")]
    [InlineData("idn-upper-case", "bücher.four.example", "XN--BCHER-KVA.four.example")]
    [InlineData("final-dot", "shop1.example.", "shop1.example")]
    [InlineData("final-dot-of-client", "shop2.example", "shop2.example.")]
    [InlineData("final-dot-and-port", "shop3.example", "shop3.example.:80")]
    public async Task Requests_find_the_route_by_each_form(string service, string declared, string requested)
    {
        await using var backend = await Backend.StartAsync(service);
        await store.Put(
            service, "1", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"metadata":{"proxy.host":"other.test,{{{declared}}}"}}""");
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal($"{service} /x", await proxy.GetAs("/x", requested));
        Assert.Equal(404, await proxy.GetStatus("/x", "unknown.example"));
        Assert.InRange(await proxy.GetStatus("/x", "xn--0.example"), 400, 499);
        Assert.DoesNotContain(
            (await proxy.Report()).Routes.Single(route => route.Service == service).Hosts,
            static host => host.EndsWith('.'));
    }
}
