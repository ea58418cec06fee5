using Coordination.Proxy.Tests.EndToEnd;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests that a rule is never dropped, or replaced by something that only looks like one.</summary>
public sealed class WeakenedRuleTests(TestStore store) : IClassFixture<TestStore>
{
    private const string DenyList = """ "access": { "deny": "192.0.2.1" } """;

    [Theory]
    [InlineData("DELTE")]
    [InlineData("MKCOL")]
    public async Task An_unsupported_method_rejects_the_version(string method)
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public), proxy);

        await site.Publish(Document(Public, Route("write", "/app", $""" "methods": ["GET", "{method}"], {Office}""")), proxy);

        Assert.Equal(503, await proxy.GetStatus("/app"));
    }

    [Fact]
    public async Task A_rule_that_the_table_leaves_out_closes_its_service()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        var tenants = Enumerable.Range(0, RouteRank.TiesMax + 1)
            .Select(static tenant => Route($"t{tenant}", "/app", $""" "hosts": "*.t{tenant:d3}.test", {Office}"""));
        var sameName = $"{Route("Write", "/open", Office, "open")}, {Route("write", "/app", $""" "methods": "GET", {Office}""")}";
        foreach (var rules in (string[])[string.Join(',', tenants), sameName])
        {
            await site.Publish(Document(Public, rules), proxy);

            Assert.Equal(503, await proxy.GetStatus("/app"));
        }
    }

    [Fact]
    public async Task A_deny_list_does_not_stand_in_for_a_rule()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(DenyList), "edge");
        await site.Publish(Document(DenyList), proxy);
        await site.UntilMarked();
        var edge = await site.StartProxy(static options => options.ConfigurationName = "edge");
        Assert.Equal(200, await edge.GetStatus("/app"));

        await site.Publish(Document($""" "bodyMaxx": "1MB", {Office}"""), proxy);
        Assert.Equal(503, await proxy.GetStatus("/app"));

        await site.Publish(Document(Office), proxy);
        await Eventually.Equal(503, () => edge.GetStatus("/app"));
    }

    [Fact]
    public async Task A_rule_applies_to_HEAD_and_to_a_path_that_looks_like_a_host()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        var read = Route("read", "/app", $""" "methods": "GET", "hosts": "a.test", {Office}""");
        await site.Publish(Document(Public, $"{Route("admin", "/app/admin", Office)}, {read}"), proxy);

        using var head = new HttpRequestMessage(HttpMethod.Head, "/app") { Headers = { Host = "a.test" } };
        using var response = await proxy.Client.SendAsync(head, TestContext.Current.CancellationToken);

        Assert.Equal(403, (int)response.StatusCode);
        Assert.Equal((200, 403), (await proxy.GetStatus("/app//x/y"), await proxy.GetStatus("/app//x/admin")));
        Assert.Equal(403, await proxy.GetStatus("/app//u%5C@x/admin"));
    }

    [Fact]
    public async Task An_open_route_that_strips_another_prefix_ends_no_protection()
    {
        static string Stripped(string path, string access) =>
            $$"""{ "routes": [ { "name": "r", "service": "app", "path": "{{path}}", {{access}} } ] }""";

        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Stripped("/api", Office), proxy);

        await site.Publish(Stripped("/health", Public), proxy);
        Assert.Equal(503, await proxy.GetStatus("/health/secret"));

        await site.Publish(Stripped("/api", Public), proxy);
        Assert.Equal(200, await proxy.GetStatus("/api"));
    }

    [Fact]
    public async Task The_rule_of_another_port_ends_no_protection()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document($""" "port": "admin", {Office}"""), proxy);

        await site.Publish(Document(Office), proxy);

        Assert.Contains(proxy.Plan.Snapshot.Protection.Get("", "proxy").Derived, static path => path is { Port: "admin", Omitted: true });
    }

    [Fact]
    public async Task Restored_keys_are_neither_a_rollback_nor_a_new_document()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public), proxy);
        await site.Publish(Document(Local), proxy);

        await site.Put("config/proxy/state", """{"last":2,"current":1,"restored":2}""");
        await Eventually.Holds(() => proxy.Plan.DocumentVersion == 1);
        await Eventually.Equal(503, () => proxy.GetStatus("/app"));

        await site.Publish(Document(Public), proxy);
        Assert.Equal(200, await proxy.GetStatus("/app"));
    }

    [Fact]
    public async Task A_restore_does_not_undo_an_order_that_let_a_rule_win()
    {
        static string With(int order) =>
            Document($""" "hosts": "a.test", {Public}""", Route("read", "/app", $""" "methods": "GET", "order": {order}, {Office}"""));

        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(With(0), proxy);
        await site.Publish(With(-1), proxy);
        Assert.Equal(403, await proxy.GetStatus("/app", "a.test"));

        await site.Put("config/proxy/state", """{"last":1,"current":1}""");

        await Eventually.Equal(503, () => proxy.GetStatus("/app", "a.test"));
    }

    [Fact]
    public async Task A_rejected_version_that_widens_a_rule_closes_the_service()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, Route("write", "/app", $""" "methods": "POST", {Office}""")), proxy);

        await site.Publish($$"""{ "routes": [ {{Route("write", "/app", Office)}} ], "typo": 1 }""", proxy);

        Assert.Equal(503, await proxy.GetStatus("/app"));
    }

    private static string Route(string name, string path, string fields, string service = "app") =>
        $$"""{ "name": "{{name}}", "service": "{{service}}", "path": "{{path}}", "strip": false, {{fields}} }""";
}
