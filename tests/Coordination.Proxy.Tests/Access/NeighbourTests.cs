using System.Net;
using System.Net.WebSockets;

namespace Coordination.Proxy.Tests.Access;

/// <summary>Tests what real instances, issuers, browsers and load balancers send.</summary>
[Collection(nameof(GuardedSite))]
public sealed class NeighbourTests(GuardedSite site)
{
    [Fact]
    public async Task A_default_route_rewrites_redirects() =>
        Assert.Equal("/forgotten/docs/", (await site.Get($"/forgotten/docs?h.Location={site.Issuer.Name}/docs/"))["Location"]);
}
