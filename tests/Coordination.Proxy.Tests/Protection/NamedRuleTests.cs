using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Protection;

public sealed class NamedRuleTests(TestStore store) : IClassFixture<TestStore>
{
    private const string Staff = """ "accessRules": { "staff": { "networks": "10.0.0.0/8" } } """;
    private const string Reference = """ "access": { "rule": "staff" } """;

    [Fact]
    public void A_named_rule_protects_exactly_as_the_same_rule_in_the_route()
    {
        var named = ProxyDocument.Read(new StoredDocument(1, Document(Reference, Staff)));

        Assert.Empty(named.Refusals);
        Assert.Equal(
            ProxyDocument.Read(new StoredDocument(1, ProtectedSite.Document(ProtectedSite.Office))).ProtectedPaths, named.ProtectedPaths);
    }

    [Fact]
    public async Task A_change_of_the_named_rule_applies_to_its_routes()
    {
        await using var site = await ProtectedSite.CreateAsync(store);
        var proxy = await site.StartProxy();

        await site.Publish(Document(Reference, Staff), proxy);
        Assert.Equal(403, await proxy.GetStatus("/app"));

        await site.Publish(Document(Reference, """ "accessRules": { "Staff": { "networks": "127.0.0.1" } } """), proxy);
        Assert.Equal(200, await proxy.GetStatus("/app"));
    }

    /// <summary>The last case is how earlier releases see a named rule: an unknown section, and an unknown field in the rule.</summary>
    [Theory]
    [InlineData(Reference, """ "https": { } """)]
    [InlineData(""" "access": { "rule": "stuff" } """, Staff)]
    [InlineData(""" "access": { "rule": null } """, Staff)]
    [InlineData(""" "access": "staff" """, Staff)]
    [InlineData(""" "acess": { "rule": "staff" } """, Staff)]
    [InlineData(""" "rule": "staff" """, Staff)]
    [InlineData(""" "accessRule": "staff" """, Staff)]
    [InlineData(""" "accessRules": ["staff"] """, Staff)]
    [InlineData(""" "access": { "rule": "staff", "public": true } """, Staff)]
    [InlineData(Reference, """ "accessRules": { "staff": { } } """)]
    [InlineData(Reference, """ "accessRules": { "staff": { "rule": "staff" } } """)]
    [InlineData(Reference, """ "accessRules": { "staff": { "deny": "10.0.0.1", "networks": null } } """)]
    [InlineData(Reference, """ "accessRules": { "staff": { "networks": "10.0.0.0/8" }, "STAFF": { "public": true } } """)]
    [InlineData(Reference, """ "accessRules": { "staff": { "networks": "10.0.0.0/8" }, "staff ": { "public": true } } """)]
    [InlineData(Reference, """ "accessRules": { "staff": { "networks": "10.0.0.0/8" } """)]
    [InlineData(""" "access": { "unknown": "staff" } """, """ "unknown": { "staff": { "networks": "10.0.0.0/8" } } """)]
    public async Task A_reference_that_cannot_be_resolved_closes_the_service(string access, string rules)
    {
        await using var site = await ProtectedSite.CreateAsync(store);
        var proxy = await site.StartProxy();
        Assert.Equal(200, await proxy.GetStatus("/app"));

        await site.Publish(Document(access, rules), proxy);

        Assert.NotNull(proxy.Plan.Snapshot.UnreadableDocument);
        Assert.Equal((404, 200), (await proxy.GetStatus("/app"), await proxy.GetStatus("/open")));
    }

    private static string Document(string access, string rules) => $"{ProtectedSite.Document(access)[..^1]}, {rules} }}";
}
