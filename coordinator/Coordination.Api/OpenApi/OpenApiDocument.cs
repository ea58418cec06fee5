using System.Text;
using System.Text.Json.Nodes;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Google.Protobuf.Reflection;

namespace Coordination.Api.OpenApi;

/// <summary>
/// Generates the OpenAPI document of <c>/v1</c> from the bound routes and the protocol's definitions. ASP.NET's generator cannot do that:
/// it describes typed handlers, and these routes read protobuf's JSON themselves.
/// </summary>
internal static class OpenApiDocument
{
    private const string Frame = """
        {
          "openapi": "3.1.0",
          "info": { "title": "Coordination", "version": "v1" },
          "security": [{}, { "password": [] }, { "token": [] }, { "certificate": [] }],
          "components": {
            "securitySchemes": {
              "password": { "type": "http", "scheme": "basic" },
              "token": { "type": "http", "scheme": "bearer" },
              "certificate": { "type": "mutualTLS" }
            },
            "responses": {
              "Error": {
                "description": "An error, with its gRPC code.",
                "content": {
                  "application/json": {
                    "schema": { "type": "object", "properties": { "code": { "type": "integer" }, "message": { "type": "string" } } }
                  }
                }
              }
            }
          }
        }
        """;

    /// <summary>Returns the document in UTF-8.</summary>
    /// <param name="routes">The routes, each with the gRPC path of its method.</param>
    public static byte[] Write(IEnumerable<(HttpRoute Route, string Method)> routes)
    {
        var methods = ReflectionService.GetDescriptors().SelectMany(static service => service.Methods)
            .ToDictionary(static method => $"/{method.Service.FullName}/{method.Name}", StringComparer.Ordinal);
        var schemas = new MessageSchemas(new ProtoComments());
        var paths = new JsonObject();
        foreach (var (route, method) in routes)
        {
            var verb = route.Verb.ToLowerInvariant();
            (paths[route.Pattern] ??= new JsonObject())[verb] = DescribeOperation(route, methods[method], schemas);
        }

        var document = JsonNode.Parse(Frame)!;
        document["paths"] = paths;
        document["components"]!["schemas"] = schemas.Named;
        return Encoding.UTF8.GetBytes(document.ToJsonString() + "\n");
    }

    private static JsonObject DescribeOperation(HttpRoute route, MethodDescriptor method, MessageSchemas schemas)
    {
        var fields = method.InputType.Fields.InFieldNumberOrder();
        var inPath = fields.Where(field => route.Pattern.Contains($"{{{field.Name}}}", StringComparison.Ordinal)).ToList();
        var others = fields.Except(inPath).ToList();
        var usesQuery = HttpRoute.UsesQuery(route.Verb);
        var parameters = inPath.Select(field => DescribeParameter(field, isInPath: true, schemas))
            .Concat(usesQuery ? others.Select(field => DescribeParameter(field, isInPath: false, schemas)) : []);
        var operation = new JsonObject
        {
            ["operationId"] = $"{method.Service.Name}_{method.Name}",
            ["tags"] = JsonText.ListOf([method.Service.Name]),
            ["parameters"] = new JsonArray([.. parameters]),
            ["responses"] = new JsonObject
            {
                ["200"] = DescribeResponse(method, schemas),
                ["default"] = new JsonObject { ["$ref"] = "#/components/responses/Error" },
            },
        };
        if (!usesQuery && others.Count > 0)
        {
            var body = schemas.OfFields(others);
            body["additionalProperties"] = false;
            operation["requestBody"] = new JsonObject { ["content"] = DescribeContent("application/json", body) };
        }

        return schemas.Describe(operation, method);
    }

    private static JsonObject DescribeParameter(FieldDescriptor field, bool isInPath, MessageSchemas schemas)
    {
        // The entries of a map are parameters of the form FIELD.KEY. OpenAPI sends each property of an object as a parameter.
        var schema = schemas.Of(field);
        if (field.IsMap)
        {
            schema["propertyNames"] = new JsonObject { ["pattern"] = $@"^{field.Name}\." };
        }

        return schemas.Describe(
            new JsonObject { ["name"] = field.Name, ["in"] = isInPath ? "path" : "query", ["required"] = isInPath, ["schema"] = schema },
            field);
    }

    private static JsonObject DescribeResponse(MethodDescriptor method, MessageSchemas schemas) => new()
    {
        ["description"] = method.IsServerStreaming ? "A line for each message." : "Success.",
        ["content"] = DescribeContent(
            method.IsServerStreaming ? RecipeJson.Instance.StreamType : "application/json", schemas.Refer(method.OutputType)),
    };

    private static JsonObject DescribeContent(string mediaType, JsonObject schema) =>
        new() { [mediaType] = new JsonObject { ["schema"] = schema } };
}
