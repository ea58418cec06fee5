using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>Generates the JSON Schema of the configuration document from the types that the proxy reads it into.</summary>
internal static class DocumentSchema
{
    /// <summary>The field by which editors find the schema. The proxy ignores it.</summary>
    public const string Field = "$schema";

    public static string Write()
    {
        var options = new JsonSerializerOptions
        {
            TypeInfoResolver = DocumentJson.Default,
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            WriteIndented = true,
            NewLine = "\n",
        };
        var schema = options.GetJsonSchemaAsNode(
            typeof(DocumentEntry), new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Adjust });
        schema.AsObject().Insert(0, Field, "https://json-schema.org/draft/2020-12/schema");
        schema.AsObject().Insert(1, "title", "The configuration document of coordination-proxy");
        return schema.ToJsonString(options);
    }

    private static JsonNode Adjust(JsonSchemaExporterContext context, JsonNode schema)
    {
        if (schema is not JsonObject node)
        {
            return schema;
        }

        // Null is an error in access rules, and elsewhere the same as a missing field. A single text stands for a list of one.
        if (context.TypeInfo.Type == typeof(IReadOnlyList<string>) && node.ContainsKey("type"))
        {
            node["type"] = new JsonArray((JsonNode)"array", (JsonNode)"string");
        }
        else if (node["type"] is JsonArray { Count: 2 } types && (string?)types[1] == "null")
        {
            node["type"] = (string?)types[0];
        }

        if (context.TypeInfo.Type == typeof(RouteEntry))
        {
            node["required"] = new JsonArray((JsonNode)"name");
        }

        return node;
    }
}
