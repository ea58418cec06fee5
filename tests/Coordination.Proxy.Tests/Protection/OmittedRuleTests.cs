using Coordination.Proxy.Tests.EndToEnd;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests that a valid version opens a protected path only by declaring that path public.</summary>
[Trait("Tier", "System")]
public sealed class OmittedRuleTests(TestStore store) : IClassFixture<TestStore>
{
    private const string DenyList = """ "access": { "deny": "192.0.2.1" } """;

    [Theory]
    [InlineData(Public)]
    [InlineData(DenyList)]
    public async Task A_part_of_an_open_site_stays_closed(string open)
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        string[] mistakes = [Route("/app/admin", ""), Route("/app/admin", Office, "ap"), Route("/app/amdin", Office), ""];
        foreach (var mistake in mistakes)
        {
            await site.Publish(Document(open, Route("/app/admin", Local)), proxy);
            Assert.Equal(200, await proxy.GetStatus("/app/admin"));

            await site.Publish(Document(open, mistake), proxy);

            Assert.Equal((mistake, 200, 403), (mistake, await proxy.GetStatus("/app"), await proxy.GetStatus("/app//admin")));
            Assert.NotEqual(200, await proxy.GetStatus("/app/admin"));
            Assert.Contains(proxy.Plan.Refusals, static refusal => refusal.Reason.Contains("/app/admin/", StringComparison.Ordinal));
        }

        await site.Publish(Document(open), proxy);
        await Eventually.Holds(() => proxy.Plan.Snapshot.Protection.Get("", "proxy").IsStored());
        var started = await site.StartProxy();
        Assert.Equal((200, 403), (await started.GetStatus("/app"), await started.GetStatus("/app/admin")));
        await site.Publish(Document(open, Route("/app/admin", Public)), proxy);
        Assert.Equal(200, await proxy.GetStatus("/app/admin"));
    }

    [Fact]
    public async Task A_public_exception_does_not_open_the_rest()
    {
        var health = Route("/app/health", Public);
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Office, health), proxy);

        await site.Publish(Document("", health), proxy);
        Assert.Equal((503, 200), (await proxy.GetStatus("/app"), await proxy.GetStatus("/app/health")));
        await site.Publish($$"""{ "routes": [ {{health}} ] }""", proxy);
        Assert.Equal((404, 200), (await proxy.GetStatus("/app"), await proxy.GetStatus("/app/health")));

        await site.UntilMarked();
        Assert.Equal(404, await (await site.StartProxy(static options => options.ConfigurationName = "other")).GetStatus("/app"));
    }

    [Fact]
    public async Task An_exception_for_a_method_does_not_replace_the_rule()
    {
        const string Admin = """ "service": "app", "path": "/app/admin", "strip": false """;
        const string Options = $$"""{ "name": "options", {{Admin}}, "methods": "OPTIONS", {{Public}} }""";
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, $$"""{{Options}}, { "name": "staff", {{Admin}}, {{Office}} }"""), proxy);

        await site.Publish($$"""{ "routes": [ {{Options}} ] }""", proxy);
        await site.Publish(Document(Public), proxy);

        Assert.Equal((200, 403), (await proxy.GetStatus("/app"), await proxy.GetStatus("/app/admin")));
    }

    [Fact]
    public async Task A_public_route_on_another_port_does_not_replace_the_rule()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, Route("/app", $""" "hosts": "ops.test", "port": "admin", {Office}""")), proxy);

        await site.Publish(Document(Public), proxy);

        Assert.Equal(200, await proxy.GetStatus("/app"));
        Assert.Equal("admin", Assert.Single(proxy.Plan.Snapshot.Protection.Get("", "proxy").Derived).Port);
    }

    [Fact]
    public async Task No_mirror_reaches_an_omitted_path()
    {
        const string Api = $$"""{ "name": "api", "service": "app", "path": "/app/api", "strip": false, {{Local}} }""";
        const string Admin = $$"""{ "name": "admin", "service": "app", "path": "/app/admin", "strip": false, {{Office}} }""";
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, Api), proxy);
        Assert.NotNull(PolicyOf(proxy).MirrorAccess);

        await site.Publish(Document(Public, $"{Api}, {Admin}"), proxy);
        await site.Publish(Document(Public, Api), proxy);

        Assert.Null(PolicyOf(proxy).MirrorAccess);

        static ServicePolicy PolicyOf(TestProxy proxy) => new ProtectionPlanner(
            ProxyDocument.Read(proxy.Plan.Snapshot.Document!), "proxy", proxy.Plan.Snapshot.Protection, []).Document.Services["app"];
    }

    [Fact]
    public async Task No_version_in_between_makes_the_proxy_forget_a_path()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        (string Text, int Status, int Warnings)[] versions =
        [
            (Document(Local), 200, 0),
            ($$"""{ "routes": [ {{Route("/app/api", Office)}} ] }""", 404, 0),
            (Document(Public, Route("/app/admin", $""" "methods": "OPTIONS", {Public}""")), 403, 1),
            (Document(Public, Route("/app/admin", $""" "hosts": "intranet.test", {Public}""")), 403, 1),
            (Document($""" "port": "web", {Public}""", Route("/app/admn", $""" "port": "web", {Office}""")), 403, 1),
        ];
        foreach (var (text, status, warnings) in versions)
        {
            await site.Publish(Document(Public, Route("/app/admin", Office)), proxy);

            await site.Publish(text, proxy);

            Assert.Equal((text, status), (text, await proxy.GetStatus("/app/admin")));
            Assert.Equal(warnings, proxy.Plan.Refusals.Count(static one => one.Reason.Contains("no longer has", StringComparison.Ordinal)));
            await site.Publish(Document(Public), proxy);
            Assert.Equal((text, 200, 403), (text, await proxy.GetStatus("/app"), await proxy.GetStatus("/app/admin")));
        }
    }

    [Fact]
    public async Task A_corrected_typo_closes_only_its_path_on_the_proxies_of_another_document()
    {
        var right = Document(Public, Route("/app/admin", Local));
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(right, "inner");
        await site.Publish(Document(Public, Route("/app/admn", Local)), proxy);
        await site.Publish(right, proxy);
        await Eventually.Holds(() => proxy.Plan.Snapshot.Protection.Get("", "proxy").IsStored());

        var inner = await site.StartProxy(static options => options.ConfigurationName = "inner");

        Assert.Equal((200, 403), (await inner.GetStatus("/app"), await inner.GetStatus("/app/admn")));
    }

    private static string Route(string path, string access, string service = "app") =>
        $$"""{ "name": "part", "service": "{{service}}", "path": "{{path}}", "strip": false, {{access}} }""";
}
