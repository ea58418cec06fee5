using System.Text.Json.Nodes;
using Coordination.EmbeddedNodes;
using Coordination.Processes;

namespace Coordination.Api.Tests.Json;

/// <summary>Generates the reference of requests and responses from the OpenAPI document.</summary>
public sealed class FieldsPageTests
{
    [Fact]
    public async Task The_page_has_the_routes_and_messages_of_the_code()
    {
        await using var node = await SingleNode.StartAsync();
        var document = await HttpCalls.To(node.Node.ClientUrl).DoAsync("GET", "/v1/openapi.json");
        var routes =
            from path in document["paths"]!.AsObject()
            from verb in path.Value!.AsObject()
            select DescribeRoute($"{verb.Key.ToUpperInvariant()} {path.Key}", verb.Value!);
        var messages = document["components"]!["schemas"]!.AsObject().OrderBy(static message => message.Key, StringComparer.Ordinal)
            .Select(static message => Paragraphs($"### {message.Key}", TextOf(message.Value!), List(FieldsOf(message.Value))));

        var text = Paragraphs(["## Routes", .. routes, "## Messages", .. messages]);

        Assert.True(GeneratedText.IsCurrent(RepositoryFile.Find("docs/reference/http-fields.md"), "fields", text), GeneratedText.Advice);
    }

    private static string DescribeRoute(string route, JsonNode operation)
    {
        var parameters = operation["parameters"]!.AsArray().Where(static one => $"{one!["in"]}" == "query")
            .Select(static one => ($"{one!["name"]}", one["schema"]!, TextOf(one)));
        var body = operation["requestBody"]?["content"]!["application/json"]!["schema"];
        var response = operation["responses"]!["200"]!["content"]!.AsObject().Single().Value!["schema"]!;
        return Paragraphs($"**`{route}`** → {TypeOf(response)}", TextOf(operation), List(parameters.Concat(FieldsOf(body))));
    }

    private static IEnumerable<(string Name, JsonNode Schema, string Text)> FieldsOf(JsonNode? message) =>
        (message?["properties"]!.AsObject() ?? []).Select(static field => (field.Key, field.Value!, TextOf(field.Value!)));

    private static string List(IEnumerable<(string Name, JsonNode Schema, string Text)> fields) =>
        string.Join('\n', fields.Select(static field => $"- `{field.Name}` ({TypeOf(field.Schema)}): {field.Text}".TrimEnd(' ', ':')));

    private static string TypeOf(JsonNode schema) =>
        schema["$ref"]?.ToString().Split('/')[^1] is { } name ? $"[{name}](#{string.Concat(name.Select(char.ToLowerInvariant))})"
        : schema["items"] is { } item ? $"list of {TypeOf(item)}"
        : schema["additionalProperties"] is { } value ? $"map of {TypeOf(value)}"
        : schema["enum"] is JsonArray values ? string.Join(", ", values)
        : schema["pattern"] is not null ? "duration"
        : $"{schema["format"] ?? schema["type"]}".Replace("byte", "base64", StringComparison.Ordinal);

    private static string TextOf(JsonNode part) => GeneratedText.Escape($"{part["description"]}".ReplaceLineEndings(" "));

    private static string Paragraphs(params string[] texts) => string.Join("\n\n", texts.Where(static text => text.Length > 0));
}
