using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Protection;
using Coordination.Recipes;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Routing;

public sealed class RouteOwnershipTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Document = """
        { "routes": [
            { "name": "site", "service": "pages", "path": "/" },
            { "name": "admin", "service": "admin", "hosts": ["shop.test"], "path": "/admin", "access": { "networks": "10.0.0.0/8" } },
            { "name": "own", "service": "shop", "hosts": ["shop.test"], "path": "/own" },
            { "name": "last", "service": "pages", "hosts": ["old.test"], "order": 5 } ] }
        """;

    private static readonly KnownOwners Owners = KnownOwners.None
        .With("shop", new(["shop"], ["/shop", "shop.test", "*.zone.test"]))
        .With("payments", new(["payments"], ["/payments", "shop.test/pay", "pay.zone.test", "*.bank.zone.test/api"]));

    [Theory]
    [InlineData("payments", "", null)]
    [InlineData("SHOP", "path=/Shop/cart", null)]
    [InlineData("shop", "host=shop.test", null)]
    [InlineData("shop", "host=shop.test path=/payroll", null)]
    [InlineData("shop", "host=shop.test path=/own/part", null)]
    [InlineData("shop", "host=*.zone.test", null)]
    [InlineData("payments", "host=shop.test path=/pay", null)]
    [InlineData("shop", "path=/payments", "lacks the grant 'serve /payments'")]
    [InlineData("SHOP", "path=/shopping", "lacks the grant 'serve /shopping'")]
    [InlineData("shop", "header=a=b", "lacks the grant 'serve /'")]
    [InlineData("shop", "grpc=pay.v1.Cards", "lacks the grant 'serve /pay.v1.Cards'")]
    [InlineData("payments", "host=shop.test path=/payments", "lacks the grant 'serve shop.test/payments'")]
    [InlineData("shop", "host=shop.test,other.test", "lacks the grant 'serve other.test'")]
    [InlineData("shop", "order=-1", "may not set proxy.order below 0")]
    [InlineData("shop", "host=shop.test path=/PAY/cards", "from the application 'payments'")]
    [InlineData("shop", "host=shop.test path=/pay order=1", "from the application 'payments'")]
    [InlineData("shop", "host=shop.test:443", "from the application 'payments'")]
    [InlineData("shop", "host=pay.zone.test", "from the application 'payments'")]
    [InlineData("shop", "host=a.bank.zone.test", "from the application 'payments'")]
    [InlineData("shop", "host=shop.test path=/admin/users", "from the route 'document/admin'")]
    [InlineData("shop", "host=shop.test path=/admin header=a=b", "from the route 'document/admin'")]
    [InlineData("unowned", "", null)]
    [InlineData("unowned", "host=www.test", null)]
    [InlineData("unowned", "path=/other order=-1", "from the application 'payments'")]
    [InlineData("unowned", "path=/payments order=-1", "from the application 'payments'")]
    [InlineData("unowned", "host=www.test path=/payments", "from the application 'payments'")]
    [InlineData("unowned", "host=shop.test path=/new", "from the application 'shop'")]
    public void A_route_is_rejected_if_it_needs_a_grant_or_takes_the_requests_of_another(string service, string metadata, string? reason)
    {
        var snapshot = RegistrySnapshot.Empty.WithInstances([InstanceOf(service, metadata)]) with { Document = new(1, Document) };
        var planner = new ProxyPlanner(RegistryNames.None);

        var (before, after) = (planner.Plan(snapshot), planner.Plan(snapshot with { Owners = Owners }));

        var routes = after.Routes.Count(static route => route.ClusterId != RouteReservations.Service);
        Assert.Equal((5, reason is null ? 5 : 4), (before.Routes.Count, routes));
        Assert.Equal(4, after.Routes.Count(static route => route.RouteId.StartsWith("document/", StringComparison.Ordinal)));
        Assert.Equal(reason is not null, after.Refusals.Any(one => one.Reason.Contains(reason ?? "application", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("path=/tickets/new", 1)]
    [InlineData("path=/payments", 0)]
    [InlineData("path=/other", 0)]
    public void A_service_of_another_site_is_bound_by_its_grants_there_and_by_the_applications_here(string metadata, int routes)
    {
        var options = new CoordinationProxyOptions { Registries = { new RegistryOptions { Name = "west", IsSite = true } } };
        var west = new RegistryState("west") { IsLive = true }.With([("tickets@west", "1", InstanceOf("tickets@west", metadata))]);
        var snapshot = RegistrySnapshot.Empty with
        {
            Services = west.Services,
            Registries = new Dictionary<string, RegistryState> { [""] = new("") { IsLive = true }, ["west"] = west },
            Owners = new([.. Owners.All, new("west", "tickets", new(["tickets"], ["/tickets", "/payments"]), 1)]),
        };

        Assert.Equal(routes, new ProxyPlanner(new RegistryNames(Options.Create(options))).Plan(snapshot).Routes.Count);
    }

    [Theory]
    [InlineData(null, "a b c other")]
    [InlineData(3L, "a b c other")]
    [InlineData(2L, "a b other")]
    [InlineData(0L, "other")]
    public void An_application_loses_only_its_own_routes_beyond_its_budget(long? budget, string kept)
    {
        var owned = RouteOwner.Find(new RouteOwner(["a", "b", "c"], ["/a", "/b", "/c"]) { MaxRoutes = budget }.Write())!;
        var snapshot = RegistrySnapshot.Empty.WithInstances([.. "c other b a".Split(' ').Select(static name => InstanceOf(name, ""))]);

        var plan = new ProxyPlanner(RegistryNames.None).Plan(snapshot with { Owners = KnownOwners.None.With("shop", owned) });

        Assert.Equal(kept, string.Join(' ', plan.Routes.Select(static route => route.RouteId).Order(StringComparer.Ordinal)));
        Assert.Equal(
            4 - plan.Routes.Count,
            plan.Refusals.Count(static one => one.Reason.Contains("'coordctl app budget shop routes=3'", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("host=shop.test", null, "reserved/shop.test/pay")]
    [InlineData("host=shop.test", "host=shop.test path=/pay", "")]
    [InlineData("host=shop.test", "host=shop.test path=/pay/cards", "reserved/shop.test/pay")]
    [InlineData("host=*.zone.test", null, "reserved/*.bank.zone.test/api reserved/pay.zone.test")]
    [InlineData("host=shop.test", "host=shop.test path=/pay header=a=b", "reserved/shop.test/pay")]
    [InlineData("host=shop.test", "host=shop.test path=/pay order=1", "reserved/shop.test/pay")]
    [InlineData("host=shop.test order=2", "host=shop.test path=/pay order=1", "")]
    [InlineData("", null, "")]
    public void A_grant_is_reserved_if_another_application_would_get_its_requests(string shop, string? payments, string reserved)
    {
        ServiceInstance[] instances = [InstanceOf("shop", shop), .. payments is null ? [] : new[] { InstanceOf("payments", payments) }];

        var plan = new ProxyPlanner(RegistryNames.None).Plan(RegistrySnapshot.Empty.WithInstances(instances) with { Owners = Owners });

        var ids = plan.Routes.Where(static route => route.ClusterId == RouteReservations.Service).Select(static route => route.RouteId);
        Assert.Equal(reserved, string.Join(' ', ids.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task The_requests_of_an_application_without_instances_do_not_reach_its_neighbour()
    {
        await using var site = await ProtectedSite.CreateAsync(store);
        await site.Put("services/.app-open", """{"services":["open"],"routes":["/open"]}""");
        await site.Put("services/.app-pay", """{"services":["pay"],"routes":["/open/pay"]}""");

        var proxy = await site.StartProxy();

        Assert.Equal((200, 503), (await proxy.GetStatus("/open/cards"), await proxy.GetStatus("/open/pay/cards")));
    }

    [Fact]
    public async Task A_rejected_route_stays_rejected_after_a_restart_a_damaged_key_and_the_removal_of_its_application()
    {
        await using var site = await ProtectedSite.CreateAsync(store);
        await site.Put("services/.app-thief", """{"services":["thief"],"routes":["/thief"]}""");
        await site.Put("services/thief/1", """{"address":"127.0.0.1","port":1,"metadata":{"proxy.path":"/open/cards"}}""");
        var proxy = await site.StartProxy();

        Assert.Equal(200, await proxy.GetStatus("/open/cards"));
        Assert.Equal(
            "route thief (instance thief/1): the application 'thief' lacks the grant 'serve /open/cards'.",
            Assert.Single((await proxy.Report()).Refusals).ToString());

        var folder = Directory.CreateTempSubdirectory("owners-");
        var file = new StateFile(Path.Combine(folder.FullName, "state"));
        file.Write(proxy.Plan.Snapshot);
        var restarted = new RegistryView(RegistryNames.None, Options.Create(new CoordinationProxyOptions()), TimeProvider.System);
        restarted.Restore(file.Find()!);
        folder.Delete(recursive: true);
        Assert.Equal(["app", "open"], Ids(new ProxyPlanner(RegistryNames.None).Plan(restarted.Known!.Value.Snapshot)));

        var revision = proxy.Plan.Snapshot.Owners.All[0].Revision;
        await site.Put("services/.app-thief", "damaged");
        await proxy.Until(config => ProxyConfigSource.FindPlan(config)?.Snapshot.Owners.All[0].Revision > revision);
        Assert.Equal(["app", "open"], Ids(proxy.Plan));

        await site.Delete("services/thief/");
        await site.Delete("services/.app-thief");
        await proxy.Until(static config => ProxyConfigSource.FindPlan(config)?.Snapshot.Owners.All.Count == 0);
        Assert.Contains("thief", proxy.Plan.Snapshot.RemovedServices.Keys);
        Assert.Equal(200, await proxy.GetStatus("/open/cards"));

        static IEnumerable<string> Ids(ProxyPlan plan) => plan.Routes.Select(static route => route.RouteId).Order(StringComparer.Ordinal);
    }

    private static ServiceInstance InstanceOf(string service, string metadata) => Sample.Instance(
        service, "1",
        [
            .. metadata.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static pair => pair.Split('=', 2))
                .Select(static pair => ($"proxy.{pair[0]}", pair[1])),
        ]);
}
