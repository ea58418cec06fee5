using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Json;

/// <summary>Reads the message of a request from its path, and its body or query.</summary>
internal static class JsonRequest
{
    private const string Slash = "%2F";

    /// <summary>Reads it.</summary>
    /// <exception cref="Grpc.Core.RpcException">It is no message of the type; the text names the field.</exception>
    /// <exception cref="BadHttpRequestException">The body is too large, or does not come.</exception>
    public static async Task<T> ReadAsync<T>(HttpContext http, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        var message = parser.ParseFrom(ByteString.Empty);
        var fields = new JsonFields<T>(message);
        foreach (var (name, value) in http.Request.RouteValues)
        {
            fields.SetText(name, [DecodeSlashes(http, name, (string)value!)]);
        }

        if (HttpRoute.UsesQuery(http.Request.Method))
        {
            foreach (var (name, values) in http.Request.Query)
            {
                fields.SetText(name, [.. values.Select(static value => value ?? string.Empty)]);
            }

            return message;
        }

        if (http.Request.Query.Count > 0)
        {
            throw RequestField.Refuse(http.Request.Query.First().Key, $"belongs into the body of a {http.Request.Method}");
        }

        await ReadBodyAsync(http, fields).ConfigureAwait(false);
        return message;
    }

    /// <summary>A slash is the one character that stays encoded in a path, so it looks like the decoded text <c>%252F</c>.</summary>
    private static string DecodeSlashes(HttpContext http, string field, string value)
    {
        if (!value.Contains(Slash, StringComparison.OrdinalIgnoreCase))
        {
            return value;
        }

        var sent = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0];
        return CountSlashes(http.Request.Path.Value!) > CountSlashes(sent)
            ? throw RequestField.Refuse(field, $"has the text {Slash}, which a path cannot distinguish from a slash")
            : value.Replace(Slash, "/", StringComparison.OrdinalIgnoreCase);

        static int CountSlashes(string path) => path.ToUpperInvariant().AsSpan().Count(Slash);
    }

    private static async Task ReadBodyAsync<T>(HttpContext http, JsonFields<T> fields)
        where T : class, IMessage<T>
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted).ConfigureAwait(false);
        if (body.Length == 0)
        {
            return;
        }

        try
        {
            using var document = JsonDocument.Parse(body.GetBuffer().AsMemory(0, (int)body.Length));
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                throw RequestField.Refuse("body", "is not a JSON object");
            }

            foreach (var property in document.RootElement.EnumerateObject())
            {
                fields.Set(property.Name, property.Value.GetRawText());
            }
        }
        catch (JsonException unreadable)
        {
            throw RequestField.Refuse("body", $"is not JSON: {unreadable.Message}");
        }
    }
}
