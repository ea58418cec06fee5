using System.Text;
using Microsoft.AspNetCore.Http;

namespace Coordination.Discovery;

/// <summary>Responds to requests for lists. Thread-safe.</summary>
internal sealed class ListResponder(RegistrySource source)
{
    private const string Help = """
        /text        the instances that accept requests, as HOST:PORT in lines
        /prometheus  all instances, for http_sd_configs of Prometheus

        Filters: ?service=NAME&tag=TAG&zone=ZONE. All tags must match, and one of the services and zones.
        all=true or all=false includes or leaves out critical and draining instances.
        role=leader or role=follower selects by the election of a service. port=NAME lists a named port.

        """;

    /// <summary>Responds to a request.</summary>
    public Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        if (!HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method))
        {
            context.Response.Headers.Allow = "GET, HEAD";
            return WriteTextAsync(context, StatusCodes.Status405MethodNotAllowed, "The lists can only be read.\n");
        }

        if (ListFormat.Find(request.Path.Value) is not { } format)
        {
            return WriteTextAsync(context, request.Path == "/" ? StatusCodes.Status200OK : StatusCodes.Status404NotFound, Help);
        }

        var filter = ListFilter.Read(request.Query, out var problem);
        if (filter is null)
        {
            return WriteTextAsync(context, StatusCodes.Status400BadRequest, $"{problem}\n");
        }

        var content = source();
        if (!filter.CanAnswerFrom(content))
        {
            // Clients keep what they have. An empty list would make them forget it.
            return WriteTextAsync(
                context, StatusCodes.Status503ServiceUnavailable, "The registry has not responded since the start; try again later.\n");
        }

        return WriteListAsync(context, format.ContentType, () => format.Write(filter.Select(content, format.IncludesAll)));
    }

    private static async Task WriteListAsync(HttpContext context, string type, Func<ReadOnlyMemory<byte>> create)
    {
        var body = await SlowReplies.Shared.CreateAsync(context, create).ConfigureAwait(false);
        await WriteAsync(context, StatusCodes.Status200OK, type, body).ConfigureAwait(false);
    }

    private static Task WriteTextAsync(HttpContext context, int status, string text) =>
        WriteAsync(context, status, ListFormat.Text, Encoding.UTF8.GetBytes(text));

    private static Task WriteAsync(HttpContext context, int status, string type, ReadOnlyMemory<byte> body)
    {
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = type;
        response.ContentLength = body.Length;
        response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(body, context.RequestAborted).AsTask();
    }
}
