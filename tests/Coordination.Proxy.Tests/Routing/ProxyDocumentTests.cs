using System.Text.Json;

namespace Coordination.Proxy.Tests.Routing;

public sealed class ProxyDocumentTests
{
    [Theory]
    [InlineData("""{ "name": "r", "service": "a", "path": "/x", "pat": "/y" }""", "route 1")]
    [InlineData("""{ "service": "a", "path": "/x" }""", "route 1")]
    [InlineData("""{ "name": "r", "path": "/x" }""", "route 1")]
    [InlineData("""{ "name": "r", "service": "a" }""", "route r")]
    [InlineData("""{ "name": "r", "service": " ", "path": "/x" }""", "route 1")]
    [InlineData("""{ "name": "r", "service": "a/b", "path": "/x" }""", "route r")]
    [InlineData("""{ "name": "r", "service": "a", "path": "/x", "order": "first" }""", "route 1")]
    [InlineData("""{ "name": "r", "service": "a", "path": ["/x"] }""", "route 1")]
    [InlineData("7", "route 1")]
    [InlineData("null", "route 1")]
    public void An_invalid_route_is_rejected_alone(string route, string subject)
    {
        var document = Read($$"""{ "routes": [ {{route}}, { "name": "good", "service": "a", "path": "/good" } ] }""");

        Assert.Equal("good", Assert.Single(document.Routes).Name);
        Assert.Equal(subject, Assert.Single(document.Refusals).Subject);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("")]
    [InlineData("""{ "\ud800": 1 }""")]
    [InlineData("""{ "services": { "\ud800": {} } }""")]
    public void Invalid_documents_are_unreadable_with_a_reason(string text)
    {
        var failure = Assert.Throws<JsonException>(() => Read(text));

        var fromStateFile = ProxyDocument.ReadInForce(new StoredDocument(2, text));
        Assert.Empty(fromStateFile.Routes);
        Assert.Equal(failure.Message, Assert.Single(fromStateFile.Refusals).Reason);
    }

    [Fact]
    public void Spaces_around_the_names_of_services_are_ignored()
    {
        var document = Read("""
            { "routes": [ { "name": "r", "service": " a ", "path": "/x", "mirror": { "service": "b " } } ], "services": { "a ": {} } }
            """);

        var route = Assert.Single(document.Routes);
        Assert.Equal(("a", "b", "a"), (route.Service, route.Rules.Mirror!.Service, Assert.Single(document.Services).Key));
    }

    [Fact]
    public void Lenient_JSON_with_an_obvious_meaning_is_accepted()
    {
        var document = Read(
            """
            {
              // Comments, trailing commas, quoted numbers and booleans, and unquoted texts.
              "routes": [ { "name": "r", "service": "a", "path": "/x", "order": "5", "strip": "false", "hosts": "a.test", }, ],
              "services": { "a": { "http": 2, "retries": "3", "split": [ { "version": 2, "weight": "10" } ] } },
            }
            """);

        Assert.Empty(document.Refusals);
        var route = Assert.Single(document.Routes);
        Assert.Equal((5, false, "a.test"), (route.Order, route.IsStripped, Assert.Single(route.Hosts)));
        var policy = document.Services["a"];
        Assert.Equal((UpstreamProtocol.Http2, 3, "2"), (policy.Http, policy.Retries, Assert.Single(policy.Split!).Version));
    }

    [Fact]
    public void Of_two_routes_with_the_same_name_the_first_one_applies()
    {
        var document = Read(
            """
            { "routes": [ { "name": "r", "service": "a", "path": "/1" }, { "name": "r", "service": "a", "path": "/2" } ] }
            """);

        Assert.Equal("/1", Assert.Single(document.Routes).Path);
        Assert.Equal("route r", Assert.Single(document.Refusals).Subject);
    }

    [Fact]
    public void An_invalid_setting_is_rejected_alone()
    {
        var document = Read("""{ "services": { "a": { "expose": false, "http": "3" }, "b": { "htp": "2" }, "c": { "http": "2" } } }""");

        Assert.False(document.Services["a"].Expose);
        Assert.Null(document.Services["a"].Http);
        Assert.Equal(UpstreamProtocol.Http2, document.Services["c"].Http);
        Assert.Equal(["service a", "service b"], document.Refusals.Select(refusal => refusal.Subject));
        Assert.Contains("htp is not known", document.Refusals[^1].Reason, StringComparison.Ordinal);
    }

    private static ProxyDocument Read(string text) => ProxyDocument.Read(new StoredDocument(1, text));
}
