using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Protection;

public sealed class ReusedAddressTests(TestStore store) : IClassFixture<TestStore>
{
    [Fact]
    public async Task The_route_of_a_stopped_service_does_not_reach_a_protected_one_at_its_address()
    {
        await using var site = await ProtectedSite.CreateAsync(store);
        await site.Publish(ProtectedSite.Document(ProtectedSite.Office));
        var proxy = await site.StartProxy();
        await site.Put("services/open/1", (await site.Read("services/open/1"))[..^1] + ""","draining":true}""");
        await proxy.UntilDestinations("open", 0);
        Assert.Equal(200, await proxy.GetStatus("/open/users"));

        await site.Delete("services/open/");
        await proxy.Until(static config => ProxyConfigSource.FindPlan(config)!.Snapshot.RemovedServices.ContainsKey("open"));

        Assert.Equal((503, 403), (await proxy.GetStatus("/open/users"), await proxy.GetStatus("/app/users")));
    }
}
