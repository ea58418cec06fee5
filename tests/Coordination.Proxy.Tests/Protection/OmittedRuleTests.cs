using Coordination.Proxy.Tests.EndToEnd;
using static Coordination.Proxy.Tests.Protection.ProtectedSite;

namespace Coordination.Proxy.Tests.Protection;

/// <summary>Tests that a valid version opens a protected path only by declaring that path public.</summary>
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
    public async Task A_rule_for_a_shorter_path_replaces_an_omitted_one()
    {
        await using var site = await CreateAsync(store);
        var proxy = await site.StartProxy();
        await site.Publish(Document(Public, Route("/app/admin", Office)), proxy);

        await site.Publish(Document(Local), proxy);

        Assert.Equal(200, await proxy.GetStatus("/app/admin"));
    }

    private static string Route(string path, string access, string service = "app") =>
        $$"""{ "name": "part", "service": "{{service}}", "path": "{{path}}", "strip": false, {{access}} }""";
}
