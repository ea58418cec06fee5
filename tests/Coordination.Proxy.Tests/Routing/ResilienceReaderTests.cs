namespace Coordination.Proxy.Tests.Routing;

public sealed class ResilienceReaderTests
{
    [Fact]
    public void Metadata_configure_limits_breakers_hedging_and_mirroring()
    {
        var plan = Sample.Plan(Sample.Instance(
            "orders", "1", ("proxy.hedge", "50ms"), ("proxy.breaker", "40%"), ("proxy.breaker.window", "30s"),
            ("proxy.breaker.requests", "7"), ("proxy.breaker.time", "2s"), ("proxy.concurrency", "100"),
            ("proxy.concurrency.instance", "10"), ("proxy.queue", "5"), ("proxy.queue.time", "250ms"), ("proxy.rate", "60/m"),
            ("proxy.rate.burst", "9"), ("proxy.rate.by", "header:x-user"), ("proxy.mirror", "orders-next"),
            ("proxy.mirror.version", "2"), ("proxy.mirror.share", "5%"), ("proxy.mirror.body", "1000"), ("proxy.health.grpc", "")));

        var policy = ClusterPolicy.Of(plan.Clusters.Single());
        Assert.Empty(plan.Refusals);
        Assert.Equal(TimeSpan.FromMilliseconds(50), policy.Hedge);
        Assert.Equal(new BreakerPolicy(0.4, TimeSpan.FromSeconds(30), 7, TimeSpan.FromSeconds(2)), policy.Breaker);
        Assert.Equal(
            new ConcurrencyPolicy { Service = 100, Instance = 10, Queue = 5, QueueTime = TimeSpan.FromMilliseconds(250) },
            policy.Concurrency);
        Assert.Equal(new RateRule(1, 9, new HashKey(HashSource.Header, "x-user")), policy.Rate);
        Assert.Equal(new MirrorRule("orders-next", "2", 0.05, 1000), policy.Mirror);
        Assert.Equal(new Probe(ProbeKind.Grpc, ""), policy.Probe);
    }

    [Theory]
    [InlineData("proxy.breaker", "0%", "breaker")]
    [InlineData("proxy.breaker", "often", "breaker")]
    [InlineData("proxy.breaker.time", "1s", "breaker")]
    [InlineData("proxy.concurrency", "0", "concurrency")]
    [InlineData("proxy.queue", "-1", "queue")]
    [InlineData("proxy.rate", "fast", "rate")]
    [InlineData("proxy.rate", "0/s", "rate")]
    [InlineData("proxy.rate", "0.5/h", "rate")]
    [InlineData("proxy.rate.burst", "3", "rate")]
    [InlineData("proxy.mirror.share", "3%", "mirror")]
    [InlineData("proxy.hedge", "0s", "hedge")]
    [InlineData("proxy.health.tcp", "maybe", "proxy.health.tcp")]
    [InlineData("proxy.health.grpc", "no/name", "health grpc")]
    public void Invalid_rules_are_rejected_one_by_one(string key, string value, string subject)
    {
        var plan = Sample.Plan(Sample.Instance("orders", "1", (key, value), ("proxy.retries", "7")));

        var policy = ClusterPolicy.Of(plan.Clusters.Single());
        Assert.Contains(subject, Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
        Assert.Equal(7, policy.Retries);
        Assert.Equal((null, null, null), (policy.Breaker, policy.Rate, policy.Mirror));
    }

    [Fact]
    public void Of_several_probes_one_applies_and_the_others_are_rejected()
    {
        var plan = Sample.Plan(Sample.Instance("orders", "1", ("proxy.health.path", "/healthz"), ("proxy.health.tcp", "true")));

        Assert.Equal(new Probe(ProbeKind.Http, "/healthz"), ClusterPolicy.Of(plan.Clusters.Single()).Probe);
        Assert.Single(plan.Refusals);
    }

    [Fact]
    public void A_route_of_the_document_can_have_its_own_rules()
    {
        var plan = Sample.Plan(
            """
            { "routes": [ { "name": "shop", "service": "orders", "path": "/shop",
                            "rate": { "limit": "5/s", "by": "address" }, "mirror": { "service": "next" } },
                          { "name": "bad", "service": "orders", "path": "/bad", "rate": { "limit": "often" } } ] }
            """,
            Sample.Instance("orders", "1"));

        var rules = RoutePolicy.Of(plan.Routes.Single(route => route.RouteId == "document/shop"));
        Assert.Equal(new RateRule(5, 5, new HashKey(HashSource.Address, "")), rules.Rate);
        Assert.Equal(new MirrorRule("next", null, 1, MirrorRule.BodyMaxDefault), rules.Mirror);
        Assert.Null(plan.Routes.Single(route => route.RouteId == "document/bad").Metadata);
        Assert.Equal("route bad", Assert.Single(plan.Refusals).Subject);
    }
}
