using Coordination.Proxy.Tests.Routing;

namespace Coordination.Proxy.Tests.Explaining;

public sealed class DocumentChangesTests
{
    private const string Office = """ "access": { "networks": "10.0.0.0/8" } """;
    private const string Public = """ "access": { "public": true } """;
    private const string Site = $$"""{ "name": "site", "service": "blog", "hosts": "a.test", {{Public}} }""";
    private const string Admin = """ "name": "admin", "service": "blog", "hosts": "a.test", "path": "/admin", "strip": false """;

    [Theory]
    [InlineData("", Site, "a.test/ reaches the service blog as /, by the route document/site")]
    [InlineData($"{Site}, {{ {Admin}, {Office} }}", $"{Site}, {{ {Admin}, {Public} }}", "a.test/admin reaches the service blog as /admin")]
    [InlineData(
        $"{Site}, {{ {Admin}, {Office} }}", $$"""{{Site}}, { {{Admin}}, "access": { "deny": "10.0.0.1" } }""", "a.test/admin reaches")]
    [InlineData(
        $$"""{{Site}}, { "name": "post", "service": "blog", "hosts": "a.test", "methods": "POST", {{Office}} }""", Site,
        "POST a.test/ reaches the service blog as /, by the route document/site")]
    [InlineData("""{ "name": "a", "service": "blog", "path": "/a" }""", "", "*/blog reaches the service blog as /, by the route blog")]
    [InlineData(
        """{ "name": "a", "service": "blog", "path": "/a", "strip": false }""", """{ "name": "a", "service": "blog", "path": "/a" }""",
        "*/a reaches the service blog as /,")]
    [InlineData($"{{ {Admin}, {Office} }}", $$"""{ {{Admin}}, "access": { "networks": ["0.0.0.0/0", "::/0"] } }""", "a.test/admin")]
    [InlineData($"{{ {Admin}, {Office} }}", $$"""{ {{Admin}}, "access": { "networks": ["::/1", "8000::/1"] } }""", "a.test/admin")]
    [InlineData($"{{ {Admin}, {Office} }}", $$"""{ {{Admin}}, "access": { "networks": ["::/1", "::/2", "4000::/2"] } }""", null)]
    [InlineData($"{Site}, {{ {Admin}, {Office} }}", Site, null)]
    [InlineData(Site, $"{Site}, {{ {Admin}, {Office} }}", null)]
    [InlineData($"{{ {Admin}, {Office} }}", "", null)]
    public void Requests_that_become_public_are_found_by_their_effect(string before, string after, string? expected)
    {
        var (old, next) = Preview($$"""{ "routes": [ {{before}} ] }""", $$"""{ "routes": [ {{after}} ] }""");

        var lines = PublicChanges.Find(old, next).ToList();

        Assert.Equal(expected is null ? 0 : 1, lines.Count);
        Assert.All(lines, line => Assert.StartsWith(expected!, line, StringComparison.Ordinal));
    }

    [Fact]
    public void Changes_conflicts_and_unknown_services_are_listed_without_values()
    {
        var (before, after) = Preview(
            """
            { "services": { "blog": { "retries": 1 } },
              "routes": [ { "name": "a", "service": "blog", "path": "/a", "requestHeaders": { "set": { "X-Key": "old" } } } ] }
            """,
            """
            { "routes": [ { "path": "/a", "name": "a", "service": "blog", "requestHeaders": { "set": { "X-Key": "new" } } },
              { "name": "b", "service": "ordres", "path": "/a" }, { "name": "c", "path": "/orders", "redirect": { "to": "/a" } } ] }
            """);

        Assert.Equal(
            [
                "added: route b", "added: route c", "removed: service blog", "changed: route a (requestHeaders)",
                "removed: the route /orders that the service orders has without the document",
            ],
            DocumentChanges.Describe(before, after));
        Assert.Collection(
            DocumentChanges.FindWarnings(before, after),
            static line => Assert.StartsWith("route b: the route 'a' of the configuration document sends", line, StringComparison.Ordinal),
            static line => Assert.StartsWith("route orders: the route 'c'", line, StringComparison.Ordinal),
            static line => Assert.Equal("the service 'ordres' has no registered instance. Did you mean 'orders'?", line));
    }

    [Fact]
    public void A_preview_reserves_memory_for_each_host_of_each_route()
    {
        var document = """{ "routes": [{ "name": "r", "service": "blog", "hosts": ["a.test", "b.test"], "grpc": ["a.A", "a.B"] }] }""";
        var reserved = 0L;

        _ = new RoutePreview(Preview(document, document).Before.Sources, reserve: bytes => reserved += bytes);

        Assert.Equal(4 * 200, reserved);
    }

    private static (RoutePreview Before, RoutePreview After) Preview(string before, string after)
    {
        var registry = new RegistryState("")
            .With([("blog", "1", Sample.Instance("blog", "1")), ("orders", "1", Sample.Instance("orders", "1"))]);
        var none = Publication.Of(new NamedVersion("config/proxy", null));
        var sources = new RoutingSources("proxy", registry, none, null, KnownProtection.None, []).WithVersion(before);
        Assert.NotNull(sources.Document);
        return (new RoutePreview(sources), new RoutePreview(sources.WithVersion(after)));
    }
}
