using System.Net;
using System.Text.Json.Nodes;
using Coordination.Recipes;

namespace Coordination.Api.Tests.Json;

public sealed class ExplainRouteTests
{
    private const string Explain = "/v1/config/proxy/explain";

    private const string Document = """
        { "routes": [
            { "name": "api", "service": "orders", "path": "/api", "access": { "networks": ["10.0.0.0/8"] } },
            { "name": "blue", "service": "next", "path": "/api", "headers": { "X-Env": "blue" }, "methods": ["POST"] } ] }
        """;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_is_explained_by_the_document_in_force_or_by_an_unpublished_one()
    {
        await using var api = await HttpApi.StartAsync();
        await api.DoAsync("PUT", "/v1/services/orders/instances/a", """{"address":"a.test","permanent":true,"status":"critical"}""");
        await api.DoAsync("PUT", "/v1/services/orders/instances/b", """{"address":"b.test","permanent":true}""");
        Task<JsonNode> Ask(JsonObject request) => api.DoAsync("POST", Explain, request.ToJsonString());

        var unpublished = await Ask(new() { ["url"] = "https://shop.test/api/7?a=b", ["text"] = Document });

        Assert.Equal(
            ["document/api", "orders", "needs an address in 10.0.0.0/8", "/7?a=b", "2"],
            Read(unpublished, "route", "service", "access", "instance_path", "instance_count"));
        Assert.Equal(["b", "100"], Read(unpublished["instances"]![0]!, "id", "percent"));
        Assert.Equal(["a", "it is critical"], Read(unpublished["instances"]![1]!, "id", "reason"));
        Assert.Equal(["document/blue", "it is only for POST"], Read(unpublished["other_routes"]![0]!, "route", "reason"));
        Assert.StartsWith("404", (string)(await Ask(new() { ["url"] = "/api/7" }))["response"]!, StringComparison.Ordinal);
        Assert.Equal(["orders"], Read(await Ask(new() { ["url"] = "/orders/7" }), "service"));
        Assert.Equal([""], Read(await Ask(new() { ["url"] = "/orders/7", ["document_routes_only"] = true }), "route"));

        await new ConfigurationDocument(api.Client.Root, "config/proxy").PublishAsync(Document, Cancelled);

        Assert.Equal(
            ["document/blue", "version 1 of config/proxy", "503, because no instance can take the request"],
            Read(
                await Ask(new() { ["url"] = "/api/7", ["method"] = "post", ["headers"] = new JsonArray("x-env: blue") }),
                "route", "source", "response"));
    }

    [Fact]
    public async Task Invalid_fields_are_refused_by_name()
    {
        await using var api = await HttpApi.StartAsync();
        (string Body, string Reason)[] cases =
        [
            ("{}", "url: is missing"), ("""{"url":"ftp://a/"}""", "url: 'ftp://a/' is not a URL"),
            ("""{"url":"/","method":"a b"}""", "method: "), ("""{"url":"/","headers":["blue"]}""", "headers: 'blue' is not a header"),
            ("""{"url":"/","text":"{"}""", "text: the proxy would reject the whole document"),
            ("""{"url":"/","text":"{\"routes\":[{\"name\":\"a\",\"service\":\"b\"}]}"}""", "text: the proxy would reject route a"),
        ];

        foreach (var (body, reason) in cases)
        {
            Assert.StartsWith(reason, await api.RefuseAsync(HttpStatusCode.BadRequest, 3, "POST", Explain, body), StringComparison.Ordinal);
        }
    }

    private static IEnumerable<string?> Read(JsonNode node, params string[] fields) => fields.Select(field => (string?)node[field]);
}
