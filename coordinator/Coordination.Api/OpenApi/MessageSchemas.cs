using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;

namespace Coordination.Api.OpenApi;

/// <summary>Describes the JSON form of messages as JSON Schema, and collects those that others refer to. For one document.</summary>
internal sealed class MessageSchemas(ProtoComments comments)
{
    /// <summary>Gets the schemas of the messages that were referred to, by their names.</summary>
    public JsonObject Named { get; } = [];

    /// <summary>Returns a reference to the schema of a message. It allows further fields, because later releases add some.</summary>
    public JsonObject Refer(MessageDescriptor message)
    {
        if (!Named.ContainsKey(message.Name))
        {
            // The name is added first, because a message can contain itself.
            Named[message.Name] = null;
            Named[message.Name] = Describe(OfFields(message.Fields.InFieldNumberOrder()), message);
        }

        return new JsonObject { ["$ref"] = $"#/components/schemas/{message.Name}" };
    }

    public JsonObject OfFields(IEnumerable<FieldDescriptor> fields) => new()
    {
        ["type"] = "object",
        ["properties"] = new JsonObject(fields.Select(field => KeyValuePair.Create(field.Name, (JsonNode?)Describe(Of(field), field)))),
    };

    public JsonObject Of(FieldDescriptor field) => field switch
    {
        { IsMap: true } => new() { ["type"] = "object", ["additionalProperties"] = OfValue(field.MessageType.Fields[2]) },
        { IsRepeated: true } => new() { ["type"] = "array", ["items"] = OfValue(field) },
        _ => OfValue(field),
    };

    /// <summary>Adds the comment of a declaration to its part of the document.</summary>
    public JsonObject Describe(JsonObject part, IDescriptor declaration)
    {
        if (comments.Find(declaration) is { } comment)
        {
            part["description"] = comment;
        }

        return part;
    }

    private static JsonObject Scalar(string type, string format) => new() { ["type"] = type, ["format"] = format };

    private JsonObject OfValue(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.String => new() { ["type"] = "string" },
        FieldType.Bool => new() { ["type"] = "boolean" },
        FieldType.Bytes => Scalar("string", "byte"),
        FieldType.Int32 or FieldType.SInt32 or FieldType.SFixed32 => Scalar("integer", "int32"),
        FieldType.UInt32 or FieldType.Fixed32 => Scalar("integer", "uint32"),
        FieldType.Int64 or FieldType.SInt64 or FieldType.SFixed64 => Scalar("string", "int64"),
        FieldType.UInt64 or FieldType.Fixed64 => Scalar("string", "uint64"),
        FieldType.Float or FieldType.Double => Scalar("number", "double"),
        FieldType.Enum => new() { ["type"] = "string", ["enum"] = Json.JsonText.ListOf(field.EnumType.Values.Select(value => value.Name)) },
        _ => field.MessageType.FullName switch
        {
            "google.protobuf.Duration" => new() { ["type"] = "string", ["pattern"] = @"^-?[0-9]+(\.[0-9]+)?s$" },
            "google.protobuf.Timestamp" => Scalar("string", "date-time"),
            _ => Refer(field.MessageType),
        },
    };
}
