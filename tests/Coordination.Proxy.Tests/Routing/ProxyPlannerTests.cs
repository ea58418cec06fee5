using System.Text;

namespace Coordination.Proxy.Tests.Routing;

public sealed class ProxyPlannerTests
{
    [Fact]
    public void Unchanged_parts_are_the_same_objects_in_the_next_plan()
    {
        var planner = new ProxyPlanner(RegistryNames.None);
        var snapshot = RegistrySnapshot.Empty.WithInstances([Sample.Instance("a", "a-1"), Sample.Instance("b", "b-1")]);
        var before = planner.Plan(snapshot);

        var after = planner.Plan(snapshot.With(Sample.Instance("b", "b-2")));

        Assert.Same(before.Clusters[0], after.Clusters[0]);
        Assert.Same(before.Routes[0], after.Routes[0]);
        Assert.Equal(2, after.Clusters[1].Destinations!.Count);
    }

    [Theory]
    [InlineData("1", "2", 0, 1)]
    [InlineData("1", "2", 5, 1)]
    [InlineData("1", "2", 90, 1)]
    [InlineData("1", "3", 5, 1)]
    [InlineData("1", "3", 0, 1)]
    [InlineData("2", "1", 100, 1)]
    [InlineData("1", "2", 100, 5)]
    [InlineData("0", "1", 5, 1)]
    [InlineData("8", "9", 5, 5)]
    public void Only_the_proven_version_decides_the_settings_of_its_service(string from, string to, int percent, int retries)
    {
        ServiceInstance[] instances =
        [
            Sample.Instance("a", "1", ("proxy.retries", "5")) with { Version = "2" },
            Sample.Instance("a", "2", ("proxy.retries", "5")) with { Version = "2" },
            Sample.Instance("a", "3", ("proxy.retries", "1")) with { Version = "1" },
        ];
        var policy = ServicePolicy.Default.With(new RolloutSplit("a", from, to, percent));

        Assert.Equal(retries, ServiceDeclaration.Read("a", ("a", ""), instances, policy, false, []).Policy.Retries);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""" , "timout": "5s" """)]
    [InlineData(""" , "retries": "many" """)]
    public void A_split_outlasts_errors_beside_it_and_its_larger_share_decides_a_tie_of_metadata(string error)
    {
        var document = $$"""
            { "services": { "a": { "split": [ { "version": "2", "weight": 5 }, { "version": "1", "weight": 95 } ] {{error}} } } }
            """;

        var policy = ClusterPolicy.Of(Assert.Single(Sample.Plan(
            document, Sample.Instance("a", "1", ("proxy.retries", "5")) with { Version = "2" },
            Sample.Instance("a", "2", ("proxy.retries", "1")) with { Version = "1" }).Clusters));

        Assert.Equal(Assert.Single(DocumentSplits.Find(Encoding.UTF8.GetBytes(document))!).Shares, policy.Split);
        Assert.Equal(1, policy.Retries);
    }

    [Fact]
    public void No_reader_applies_a_split_with_a_misspelt_share()
    {
        const string Document = """{ "services": { "a": { "split": [ { "verison": "2", "weight": 5 } ] } } }""";

        Assert.Empty(DocumentSplits.Find(Encoding.UTF8.GetBytes(Document))!);
        Assert.Empty(ProxyDocument.Read(new StoredDocument(1, Document)).GetSplits());
    }

    [Fact]
    public void A_service_without_instances_keeps_its_routes_for_a_time()
    {
        var planner = new ProxyPlanner(RegistryNames.None);
        var before = RegistrySnapshot.Empty.WithInstances([Sample.Instance("a", "a-1"), Sample.Instance("b", "b-1")]);
        planner.Plan(before);
        var after = before.Without("a", "a-1");

        var plan = planner.Plan(after.WithRemovedServices(before, ["a"], DateTimeOffset.MaxValue));
        Assert.Equal(["a", "b"], plan.Routes.Select(route => route.RouteId).Order());
        Assert.Empty(plan.Clusters[0].Destinations!);
        Assert.Empty(plan.Refusals);

        plan = planner.Plan(after);
        Assert.Equal("b", Assert.Single(plan.Clusters).ClusterId);
        Assert.Equal("b", Assert.Single(plan.Routes).RouteId);
    }

    [Fact]
    public void A_service_without_instances_does_not_block_other_routes()
    {
        var path = ("proxy.path", "/x");
        var before = RegistrySnapshot.Empty.WithInstances([Sample.Instance("a", "1", path), Sample.Instance("Orders", "1")]);
        var after = RegistrySnapshot.Empty.WithInstances([Sample.Instance("b", "1", path), Sample.Instance("orders", "1")])
            .WithRemovedServices(before, ["a", "Orders"], DateTimeOffset.MaxValue);

        var plan = new ProxyPlanner(RegistryNames.None).Plan(after);

        Assert.Equal(["b", "orders"], plan.Routes.Select(route => route.ClusterId!).Order());
        Assert.Empty(plan.Refusals);
    }

    [Fact]
    public void Services_whose_names_differ_only_in_case_are_one_service_with_the_instances_of_both()
    {
        var plan = Sample.Plan(
            """{ "services": { "ORDERS": { "retries": 7 } } }""", Sample.Instance("orders", "1"), Sample.Instance("Orders", "2"));

        var cluster = Assert.Single(plan.Clusters);
        Assert.Equal(["1", "2"], cluster.Destinations!.Keys.Order());
        Assert.Equal(7, ClusterPolicy.Of(cluster).Retries);
        Assert.Single(plan.Routes);
        Assert.Contains("Orders and orders", Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a{b")]
    [InlineData("a b")]
    [InlineData("..")]
    [InlineData("100%")]
    public void A_name_that_cannot_be_a_path_segment_has_no_default_route(string service)
    {
        var plan = Sample.Plan(Sample.Instance(service, "1"));

        Assert.Empty(plan.Routes);
        Assert.Single(plan.Clusters);
        Assert.Contains("cannot be in a path", Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Metadata_of_the_majority_apply_and_other_instances_are_reported()
    {
        var plan = Sample.Plan(
            Sample.Instance("a", "1", ("proxy.path", "/one")),
            Sample.Instance("a", "2", ("proxy.path", "/two")),
            Sample.Instance("a", "3", ("proxy.path", "/two"), ("other", "whatever")));

        Assert.Equal("/two/{**rest}", Assert.Single(plan.Routes).Match.Path);
        Assert.Contains("ignored: 1.", Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
        Assert.Equal(3, plan.Clusters[0].Destinations!.Count);
    }

    [Fact]
    public void Of_equal_groups_the_lowest_id_decides_and_draining_instances_do_not_count()
    {
        var tie = Sample.Plan(Sample.Instance("a", "2", ("proxy.path", "/two")), Sample.Instance("a", "1", ("proxy.path", "/one")));
        var draining = Sample.Plan(
            Sample.Instance("a", "2", ("proxy.path", "/two")),
            Sample.Instance("a", "1", ("proxy.path", "/one")) with { IsDraining = true });

        Assert.Equal("/one/{**rest}", Assert.Single(tie.Routes).Match.Path);
        Assert.Equal("/two/{**rest}", Assert.Single(draining.Routes).Match.Path);
        Assert.Empty(draining.Refusals);
    }

    [Theory]
    [InlineData("proxy.strip", "perhaps")]
    [InlineData("proxy.order", "first")]
    [InlineData("proxy.order", "1001")]
    [InlineData("proxy.path", "no-slash")]
    [InlineData("proxy.path", "/a/../b")]
    [InlineData("proxy.path", "/a//b")]
    [InlineData("proxy.host", "a b")]
    [InlineData("proxy.host", "")]
    [InlineData("proxy.header", "x")]
    [InlineData("proxy.header", "a b=c")]
    [InlineData("proxy.grpc", "shop/Orders")]
    public void Invalid_metadata_reject_the_route(string key, string value)
    {
        var plan = Sample.Plan(Sample.Instance("bad", "1", (key, value)), Sample.Instance("good", "1"));

        Assert.Equal("good", Assert.Single(plan.Routes).RouteId);
        Assert.Equal("route bad", Assert.Single(plan.Refusals).Subject);
    }

    [Theory]
    [InlineData("proxy.scheme", "ftp")]
    public void An_instance_with_an_invalid_scheme_is_rejected_alone(string key, string value)
    {
        var plan = Sample.Plan(Sample.Instance("a", "1", (key, value)), Sample.Instance("a", "2"));

        Assert.Equal(["2"], Assert.Single(plan.Clusters).Destinations!.Keys);
        Assert.Equal(["instance a/1"], plan.Refusals.Select(refusal => refusal.Subject));
    }

    [Theory]
    [InlineData("10.0.0.1", 80, "http://10.0.0.1:80/")]
    [InlineData("backend.test", 0, "http://backend.test/")]
    [InlineData("2001:db8::1", 8080, "http://[2001:db8::1]:8080/")]
    public void Addresses_become_urls(string address, int port, string url)
    {
        var plan = Sample.Plan(Sample.Instance("a", "1") with { Address = address, Port = port });

        Assert.Equal(url, plan.Clusters[0].Destinations!["1"].Address);
    }

    [Fact]
    public void A_gRPC_route_keeps_its_path_and_uses_HTTP_2()
    {
        var plan = Sample.Plan(Sample.Instance("shop", "1", ("proxy.grpc", "shop.v1.Orders, shop.v1.Stock")));

        Assert.Equal(
            ["/shop.v1.Orders/{**rest}", "/shop.v1.Stock/{**rest}"], plan.Routes.Select(route => route.Match.Path));
        Assert.All(plan.Routes, route => Assert.DoesNotContain(route.Transforms!, one => one.ContainsKey("PathRemovePrefix")));
        Assert.Equal(new Version(2, 0), plan.Clusters[0].HttpRequest!.Version);
    }

    [Fact]
    public void A_service_that_is_not_exposed_only_has_routes_of_the_document()
    {
        var hidden = Sample.Plan(Sample.Instance("a", "1", ("proxy.expose", "false")));
        var stated = Sample.Plan(
            """{ "routes": [ { "name": "x", "service": "a", "path": "/x" } ] }""",
            Sample.Instance("a", "1", ("proxy.expose", "false")));

        Assert.Empty(hidden.Routes);
        Assert.Equal("document/x", Assert.Single(stated.Routes).RouteId);
    }
}
