using Coordination.Proxy.Tests.Routing;

namespace Coordination.Proxy.Tests.Access;

public sealed class AccessDocumentTests
{
    private const string Office = """ "access": { "networks": "10.0.0.0/8" } """;
    private const string Public = """ "access": { "public": true } """;

    [Theory]
    [InlineData(""" "access": {} """, "needs either")]
    [InlineData(""" "access": { "public": false } """, "needs either")]
    [InlineData(""" "access": { "public": true, "deny": "10.0.0.1" } """, "needs either")]
    [InlineData(""" "access": { "networks": [] } """, "is empty")]
    [InlineData(""" "access": { "networks": ["10.0.0.1/8"] } """, "is not an address")]
    [InlineData(""" "access": { "networks": ["010.0.0.1"] } """, "is not an address")]
    [InlineData(""" "access": { "deny": [null] } """, "is not an address")]
    [InlineData(""" "access": { "mtls": true } """, "is not known")]
    [InlineData(""" "access": "private" """, "wrong kind")]
    [InlineData(""" "access": { "jwt": { "issuer": "https://a.test" } } """, "needs an audience")]
    [InlineData(""" "access": { "jwt": { "issuer": "http://a.test", "audience": "a" } } """, "not an HTTPS URL")]
    [InlineData(""" "access": { "jwt": { "issuer": "https://a.test", "audience": "a", "claims": { "b": [] } } } """, "no accepted value")]
    [InlineData(""" "access": { "forward": { "url": "http://u:p@a.test" } } """, "without a user name")]
    [InlineData(""" "access": { "forward": { "service": "b", "url": "http://a.test" } } """, "either a service")]
    [InlineData(""" "access": { "forward": { "service": "b", "headers": ["Host"] } } """, "cannot be an identity header")]
    [InlineData(""" "acess": { "networks": "10.0.0.0/8" } """, "is not known")]
    [InlineData(""" "JWT": { "issuer": "https://a.test" } """, "is not known")]
    [InlineData($""" {Office}, "hosts": ["a b"] """, "not a host name")]
    [InlineData($""" {Office}, "name": "open" """, "same name")]
    public void A_rejected_route_with_access_rules_closes_its_service(string fields, string error)
    {
        var plan = Plan($$"""{ "name": "open", "service": "a", "path": "/" }, { "name": "r", "service": "A", "path": "/x", {{fields}} }""");

        Assert.True(IsClosed(Assert.Single(plan.Routes)));
        Assert.Contains(plan.Refusals, refusal => refusal.Reason.Contains(error, StringComparison.Ordinal));
        Assert.Contains(plan.Refusals, refusal => refusal.Reason.Contains("gets no requests at all", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData($$"""{ "services": { "a": { {{Office}} } } }""")]
    [InlineData($$"""{ "route": [ { "name": "r", "service": "a", "path": "/x", {{Office}} } ] }""")]
    [InlineData($$"""{ "routes": { "name": "r", "service": "a", "path": "/x", {{Office}} } }""")]
    [InlineData($$"""{ "routes": [ [ { "service": "a", "path": "/x", {{Office}} } ] ] }""")]
    public void Misplaced_access_rules_close_their_service(string document) =>
        Assert.Equal("b", Assert.Single(Sample.Plan(document, Sample.Instance("a", "1"), Sample.Instance("b", "1")).Routes).ClusterId);

    [Theory]
    [InlineData(""" "path": "/other", "strip": false """, "needs \"access\" too")]
    [InlineData($""" "path": "/shop/public", {Public} """, "reaches the same paths")]
    [InlineData($""" "path": "/", {Public} """, "reaches the same paths")]
    [InlineData($""" "path": "/health", "methods": "GET", {Public} """, "reaches the same paths")]
    [InlineData(""" "path": "/shop/partners", "access": { "networks": "127.0.0.1" } """, "reaches the same paths")]
    [InlineData($""" "path": "/shop/public", "strip": false, {Public} """, null)]
    [InlineData($""" "path": "/shop", "methods": "GET", {Public} """, null)]
    [InlineData($""" "path": "/metrics", "port": "metrics", {Public} """, null)]
    [InlineData(""" "path": "/internal", "access": { "networks": "127.0.0.1" } """, null)]
    public void A_route_that_would_bypass_another_one_by_mistake_is_closed(string fields, string? error)
    {
        var plan = Plan($$"""{ "name": "r", "service": "a", {{fields}} }, { "name": "s", "service": "a", "path": "/shop", {{Office}} }""");

        Assert.Equal([error is not null, false], plan.Routes.OrderBy(route => route.RouteId).Select(IsClosed));
        Assert.Equal(error is null ? 0 : 1, plan.Refusals.Count);
        Assert.All(plan.Refusals, refusal => Assert.Contains(error!, refusal.Reason, StringComparison.Ordinal));
    }

    [Fact]
    public void Names_do_not_decide_between_two_rules_for_the_same_requests()
    {
        var plan = Plan($$"""
            { "name": "a", "service": "a", "hosts": ["a.test", "b.test"], "access": { "deny": "10.0.0.1" } },
            { "name": "b", "service": "a", "hosts": "b.test", {{Office}} }
            """);

        Assert.Equal([true, true], plan.Routes.Select(IsClosed));
    }

    [Fact]
    public void A_document_without_access_rules_still_applies_in_part()
    {
        var document = ProxyDocument.Read(new StoredDocument(1, """
            { "services": { "access": { "retries": 1, "retries": 2 }, "jwt": null },
              "routes": [ { "name": "a", "service": "a", "headers": { "jwt": "1" }, "hosts": null }, { "servce": "b" } ] }
            """));

        Assert.Equal((null, 1, 1), (document.Rejection, document.Routes.Count, document.Refusals.Count));
    }

    [Fact]
    public void Of_two_routes_for_the_same_requests_the_protected_one_applies()
    {
        var plan = Plan($$"""
            { "name": "a", "service": "a", "path": "/x", {{Public}} }, { "name": "b", "service": "a", "path": "/x", {{Office}} }
            """);

        Assert.Equal("document/b", Assert.Single(plan.Routes).RouteId);
    }

    [Theory]
    [InlineData(""" "redirect": { "to": "//other.test" } """, "neither an HTTP")]
    [InlineData(""" "redirect": { "to": "javascript:alert(1)" } """, "neither an HTTP")]
    [InlineData(""" "redirect": { "to": "/y", "status": 200 } """, "is not 301")]
    [InlineData(""" "redirect": { "to": "/y?a", "keepPath": true } """, "has a query")]
    [InlineData(""" "redirect": { "to": "/y" }, "service": "b" """, "can only have")]
    [InlineData(""" "service": "b", "cors": { "origins": "*", "credentials": true } """, "list the origins")]
    [InlineData(""" "service": "b", "cors": { "origins": "app.test" } """, "is not an origin")]
    [InlineData(""" "service": "b", "cors": { "origins": "https://app.test/path" } """, "is not an origin")]
    [InlineData(""" "service": "b", "cookies": { "sameSite": "none" } """, "needs \"secure\"")]
    [InlineData(""" "service": "b", "bodyMax": "10 megabytes" """, "is not a size")]
    public void Invalid_redirects_and_settings_for_browsers_are_explained(string fields, string error) => Assert.Contains(
        error, Assert.Single(Plan($$"""{ "name": "r", "path": "/x", {{fields}} }""").Refusals).Reason, StringComparison.Ordinal);

    [Fact]
    public void An_invalid_list_of_hosts_does_not_turn_on_HSTS_for_all()
    {
        var plan = Sample.Plan("""{ "https": { "hosts": "a:443", "hsts": "1d" } }""");

        Assert.Null(plan.Https);
        Assert.Single(plan.Refusals);
    }

    [Fact]
    public void The_samples_of_the_manual_are_valid()
    {
        var samples = File.ReadAllText(RepositoryFile.Find("docs/reference/proxy-access.md")).Split("```json\n").Skip(1)
            .Select(block => block.Split("```")[0]).ToList();

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Empty(Sample.Plan(sample).Refusals));
    }

    private static bool IsClosed(RouteConfig route) => RoutePolicy.Of(route).Protection!.IsClosed;

    private static ProxyPlan Plan(string routes) =>
        Sample.Plan($$"""{ "routes": [ {{routes}} ] }""", Sample.Instance("a", "1", ("proxy.path", "/declared")));
}
