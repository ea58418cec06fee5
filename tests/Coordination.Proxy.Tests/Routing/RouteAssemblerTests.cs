namespace Coordination.Proxy.Tests.Routing;

public sealed class RouteAssemblerTests
{
    [Fact]
    public void A_route_is_the_same_from_every_source()
    {
        ProxyPlan[] plans =
        [
            Sample.Plan(Sample.Instance("site", "1")), Sample.Plan(Sample.Instance("site", "1", ("proxy.path", "/site"))),
            Sample.Plan("""{ "routes": [ { "name": "site", "service": "site", "path": "/site" } ] }"""),
        ];

        Assert.All(plans, plan => Assert.Equal(plans[^1].Routes[0], Assert.Single(plan.Routes) with { RouteId = "document/site" }));
    }

    [Fact]
    public void Order_comes_first_then_hosts_then_longer_paths_then_headers()
    {
        string[] ordered = ["lowest", "host", "wildcard", "long", "header", "method", "short", "all"];
        var plan = Sample.Plan(
            """
            { "routes": [
              { "name": "all", "service": "a", "path": "/" },
              { "name": "short", "service": "a", "path": "/x" },
              { "name": "method", "service": "a", "path": "/x", "methods": ["get"] },
              { "name": "header", "service": "a", "path": "/x", "headers": { "x-env": "blue" } },
              { "name": "long", "service": "a", "path": "/x/y" },
              { "name": "wildcard", "service": "a", "hosts": ["*.a.test"] },
              { "name": "host", "service": "a", "hosts": ["b.a.test"] },
              { "name": "lowest", "service": "a", "path": "/z", "order": -1 }
            ] }
            """);

        Assert.Equal(ordered.Select(name => $"document/{name}"), plan.Routes.OrderBy(route => route.Order).Select(route => route.RouteId));
    }

    [Fact]
    public void Of_two_routes_for_the_same_requests_the_one_of_the_document_applies()
    {
        var plan = Sample.Plan(
            """{ "routes": [ { "name": "mine", "service": "b", "path": "/SHARED" } ] }""",
            Sample.Instance("a", "1", ("proxy.path", "/shared")), Sample.Instance("b", "1"));

        Assert.Equal("document/mine", Assert.Single(plan.Routes).RouteId);
        var refusal = Assert.Single(plan.Refusals);
        Assert.Equal(("route a", "instance a/1"), (refusal.Subject, refusal.Source));
        Assert.Contains(
            "the route 'mine' of the configuration document sends requests for /shared to the service 'b'",
            refusal.Reason,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Overlapping_routes_have_different_orders()
    {
        var plan = Sample.Plan(
            Sample.Instance("a", "1", ("proxy.host", "x.test, y.test")), Sample.Instance("b", "1", ("proxy.host", "y.test, z.test")));

        Assert.Equal(2, plan.Routes.Select(route => route.Order).Distinct().Count());
        Assert.Contains("requests for / on y.test for the service 'a'", Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_number_of_services_can_have_their_own_hosts()
    {
        var plan = Sample.Plan(
            [.. Enumerable.Range(0, 200).Select(number => Sample.Instance($"s{number}", "1", ("proxy.host", $"{number}.test")))]);

        Assert.Equal(200, plan.Routes.Count);
        Assert.Empty(plan.Refusals);
    }

    [Fact]
    public void The_highest_rank_fits_an_integer()
    {
        var last = new RouteDeclaration
        {
            Name = "last",
            Service = "a",
            Path = "/",
            Order = DeclarationCheck.OrderMax,
            Source = "test",
        };

        Assert.InRange(RouteRank.Of(last), 1, int.MaxValue - RouteRank.TiesMax);
        Assert.True(RouteRank.Of(last with { Order = -DeclarationCheck.OrderMax }) >= 0);
    }
}
