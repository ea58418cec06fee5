using Coordination.Formats;
using Coordination.Proxy.Tests.Access;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Problems;

/// <summary>Each test has its own store, because a report covers the whole registry.</summary>
public sealed class ProblemReportTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failing_requests_are_published_with_their_cause()
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        await store.Put("down", "a", """{"address":"127.0.0.1","port":1,"status":"critical"}""");
        var time = new HeldInterval(ProblemReporter.Interval);
        await using var proxy = await TestProxy.StartAsync(store.Url, time: time);
        var key = ProxyReport.PrefixOf("services/") + proxy.Services.GetRequiredService<ProxyIdentity>().Id;
        async Task<KeyValue?> Read() => (await store.Client.KeyValues.GetAsync(key, cancellationToken: Token)).KeyValue;
        Assert.Equal("{}", (await Eventually.Returns(Read, static found => found is not null))!.Value.ToString());

        for (var request = 0; request < ServiceFailures.ErrorsMin; request++)
        {
            Assert.Equal(503, await proxy.GetStatus("/down/"));
        }

        KeyValue? changed = null;
        await time.PassUntil(async () => (changed = await Read())?.Version == 2);
        var failing = Assert.Single(ProxyReport.Find(changed!.Value.Bytes.ToArray())!.Failing!);
        Assert.Equal(("down", 3, 3), (failing.Service, failing.Requests, failing.Errors));
        Assert.StartsWith("status 503 from the proxy: ", failing.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "its keys cannot be loaded")]
    [InlineData(true, "tokens that are signed with its keys name the issuer")]
    [Trait("Tier", "System")]
    public async Task A_misspelt_issuer_and_a_rejected_route_are_reported_until_they_are_corrected(bool namesKeys, string reason)
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        using var issuer = new TestIssuer();
        await using var backend = await Backend.StartAsync("a", context => context.Response.WriteAsync(issuer.KeySet));
        issuer.Name = $"http://{backend.HostText}";
        var document = new ConfigurationDocument(store.Client.Root, "config/proxy");
        var keys = $$""" "keys": "{{issuer.Name}}/keys", """;
        Task Publish(string jwt) => document.PublishAsync(
            $$"""
            { "routes": [{ "name": "api", "service": "shop", "path": "/api", "access": { "jwt": { {{jwt}} "audience": "shop" } } }] }
            """,
            Token);
        Task Register(string host) => store.Put(
            "gifts", "a", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"metadata":{"proxy.host":"{{{host}}}"}}""");

        await store.Put("shop", "a", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await Register("a b");
        await Publish($$"""{{(namesKeys ? keys : "")}} "issuer": "{{issuer.Name}}/typo", """);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.Proxy.ConfigurationName = "proxy");
        var view = proxy.Services.GetRequiredService<ProblemView>();
        await Eventually.Holds(async () =>
            await proxy.GetStatus("/api", null, ("Authorization", $"Bearer {issuer.Sign()}")) != 200
            && view.Report([]).Issuers is not null);

        var findings = ProxyRules.Run([("edge", view.Report([]))], DateTimeOffset.UtcNow).ToList();
        Assert.Equal([Problem.ProxyIssuerFails, Problem.ProxyRejectsDeclaration], findings.Select(static finding => finding.Problem));
        Assert.Contains($"/typo are refused at proxy edge: {reason}", findings[0].Summary, StringComparison.Ordinal);
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token);
        Assert.Contains($$"""coordination_proxy_issuer_failing{issuer="{{issuer.Name}}/typo"} 1""", metrics, StringComparison.Ordinal);
        Assert.Contains("coordination_proxy_rejected_declarations 1", metrics, StringComparison.Ordinal);

        await Register("gifts.test");
        await Publish($$"""{{keys}} "issuer": "{{issuer.Name}}", """);
        await Eventually.Equal("{}", () => Task.FromResult(view.Report([]).Write()));
    }
}
