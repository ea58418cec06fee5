using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;

namespace Coordination.Proxy;

/// <summary>
/// Writes error responses of the proxy itself. The header <c>Proxy-Status</c> names the proxy and the error type; the body is text, JSON or
/// a gRPC status, depending on the client. Any thread.
/// </summary>
internal static class ErrorResponses
{
    public const string ProxyName = ProxyNames.Program;
    public const string StatusHeader = "Proxy-Status";

    private const string Grpc = "application/grpc";

    /// <summary>The middleware of fixed redirects. For other routes, <see cref="RequestObserver"/> writes the response.</summary>
    public static async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        if (ErrorResponse.Find(context) is { } answer)
        {
            await WriteAsync(context, answer);
        }
    }

    public static bool IsGrpc(HttpRequest request) => request.ContentType?.StartsWith(Grpc, StringComparison.OrdinalIgnoreCase) is true;

    public static Task WriteAsync(HttpContext context, ErrorResponse answer)
    {
        context.Features.Set(new WrittenError(answer));
        var headers = context.Response.Headers;
        headers[StatusHeader] = $"{ProxyName}; error={answer.Error}";
        if (IsGrpc(context.Request))
        {
            // Without a body, gRPC clients read the status from the headers ("Trailers-Only" in the gRPC protocol).
            context.Response.StatusCode = StatusCodes.Status200OK;
            headers.ContentType = Grpc;
            headers["grpc-status"] = GrpcStatusOf(answer.Status).ToString(CultureInfo.InvariantCulture);
            headers["grpc-message"] = EscapeMessage($"{ProxyName}: {answer.Text}");
            return Task.CompletedTask;
        }

        var isJson = context.Request.Headers.Accept.ToString().Contains("json", StringComparison.OrdinalIgnoreCase);
        var body = isJson ? JsonOf(answer) : Encoding.UTF8.GetBytes($"{ProxyName}: {answer.Text}\n");
        headers.ContentType = isJson ? "application/problem+json" : "text/plain; charset=utf-8";
        headers.XContentTypeOptions = "nosniff";
        headers.ContentLength = body.Length;
        return HttpMethods.IsHead(context.Request.Method) ? Task.CompletedTask : context.Response.Body.WriteAsync(body).AsTask();
    }

    /// <summary>Returns a problem details object (RFC 9457).</summary>
    private static byte[] JsonOf(ErrorResponse answer) => Encoding.UTF8.GetBytes(new JsonObject
    {
        ["title"] = ReasonPhrases.GetReasonPhrase(answer.Status),
        ["status"] = answer.Status,
        ["detail"] = answer.Text,
        ["proxy"] = ProxyName,
        ["error"] = answer.Error,
    }.ToJsonString());

    /// <summary>Maps an HTTP status to the gRPC status that clients would derive (gRPC's "HTTP to gRPC Status Code Mapping").</summary>
    private static int GrpcStatusOf(int status) => status switch
    {
        StatusCodes.Status400BadRequest => 13,
        StatusCodes.Status401Unauthorized => 16,
        StatusCodes.Status403Forbidden => 7,
        StatusCodes.Status404NotFound => 12,
        StatusCodes.Status413PayloadTooLarge => 8,
        StatusCodes.Status429TooManyRequests or StatusCodes.Status502BadGateway or StatusCodes.Status503ServiceUnavailable
            or StatusCodes.Status504GatewayTimeout => 14,
        _ => 2,
    };

    private static string EscapeMessage(string text) => string.Concat(text.EnumerateRunes().Select(rune =>
        rune.Value is >= ' ' and <= '~' and not '%' ? rune.ToString() : Uri.EscapeDataString(rune.ToString())));
}
