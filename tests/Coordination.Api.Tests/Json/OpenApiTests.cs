using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coordination.Api.Json;
using Coordination.EmbeddedNodes;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Json;

public sealed partial class OpenApiTests
{
    [Fact]
    public async Task The_document_describes_every_route_and_what_the_node_sends()
    {
        await using var node = await SingleNode.StartAsync();
        var api = HttpCalls.To(node.Node.ClientUrl);
        var served = node.Node.Services.GetRequiredService<HttpRoutes>().All
            .Where(static route => route.Pattern.StartsWith("/v1/", StringComparison.Ordinal) && route.Pattern != "/v1/openapi.json");

        var document = await api.DoAsync("GET", "/v1/openapi.json");

        var operations = document["paths"]!.AsObject()
            .SelectMany(static path => path.Value!.AsObject().Select(verb => (Verb: verb.Key, Path: path.Key, Node: verb.Value!))).ToList();
        Assert.Equal(
            served.Select(static route => $"{route.Verb} {route.Pattern}").Order(),
            operations.Select(static operation => $"{operation.Verb.ToUpperInvariant()} {operation.Path}").Order());
        Assert.Distinct(operations.Select(static operation => (string)operation.Node["operationId"]!));
        Assert.All(operations, static operation =>
        {
            Assert.NotNull(operation.Node["description"]);
            Assert.Equal(
                PathParameter().Matches(operation.Path).Select(static match => match.Groups[1].Value).Order(),
                operation.Node["parameters"]!.AsArray().Where(static one => (string)one!["in"]! == "path")
                    .Select(static one => (string)one!["name"]!).Order());
        });
        Assert.All(Reference().Matches(document.ToJsonString()), match => Assert.NotNull(Resolve(document, match.Groups[1].Value)));

        var acquire = document["paths"]!["/v1/locks/{name}/acquire"]!["post"]!;
        var fields = acquire["requestBody"]!["content"]!["application/json"]!["schema"]!["properties"]!.AsObject();
        Assert.Equal(["lease_id", "wait", "value", "keep_position"], fields.Select(static field => field.Key));
        Assert.StartsWith("Required.", (string)fields["lease_id"]!["description"]!, StringComparison.Ordinal);
        await ExpectAsDescribedAsync("put", "/v1/services/{name}/instances/{id}", """{"address":"a","tags":["b"],"ports":{"c":1}}""");
        await ExpectAsDescribedAsync("get", "/v1/services/{name}");
        await ExpectAsDescribedAsync("get", "/v1/partitions");
        await ExpectAsDescribedAsync("post", "/v1/sessions");

        async Task ExpectAsDescribedAsync(string verb, string path, string? body = null) => ExpectValid(
            document,
            document["paths"]![path]![verb]!["responses"]!["200"]!["content"]!["application/json"]!["schema"]!,
            await api.DoAsync(verb.ToUpperInvariant(), PathParameter().Replace(path, "a"), body));
    }

    private static JsonNode? Resolve(JsonNode document, string reference) =>
        reference.Split('/').Skip(1).Aggregate((JsonNode?)document, static (part, name) => part?[name]);

    private static void ExpectValid(JsonNode document, JsonNode schema, JsonNode value)
    {
        schema = schema["$ref"] is { } reference ? Resolve(document, (string)reference!)! : schema;
        var type = value switch
        {
            JsonObject => "object",
            JsonArray => "array",
            _ => value.ToJsonString()[0] switch { '"' => "string", 't' or 'f' => "boolean", _ => "integer" },
        };
        Assert.Equal((value.GetPath(), (string)schema["type"]!), (value.GetPath(), type));
        foreach (var (name, field) in value as JsonObject ?? [])
        {
            ExpectValid(document, schema["additionalProperties"] ?? schema["properties"]![name]!, field!);
        }

        foreach (var item in value as JsonArray ?? [])
        {
            ExpectValid(document, schema["items"]!, item!);
        }
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex PathParameter();

    [GeneratedRegex("\"\\$ref\":\"([^\"]+)\"")]
    private static partial Regex Reference();
}
