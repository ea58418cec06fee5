using System.Globalization;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Coordination.Consul;

/// <summary>
/// Finds the route and the user of a request, and writes the response. Failures become Consul's status codes with plain text. Thread-safe.
/// </summary>
internal sealed partial class Router(Route[] routes, RemoteDatacenter[] datacenters, ConsulOptions options, ILogger logger)
{
    private const string Root = "/v1/";

    /// <summary>The longest path first, since <c>agent/service/</c> is also the beginning of other routes.</summary>
    private readonly Route[][] _paths =
    [
        .. routes.GroupBy(static route => route.Path).OrderByDescending(static path => path.Key.Length)
            .Select(static path => path.ToArray()),
    ];

    public async Task RespondAsync(HttpContext http)
    {
        Reply reply;
        try
        {
            reply = await HandleAsync(http);
        }
        catch (Exception failure)
        {
            // Each request gets a response that says what happened, unless its client has left.
            if (http.RequestAborted.IsCancellationRequested)
            {
                return;
            }

            var refusal = Translate(failure);
            reply = Reply.Text(refusal.Status, refusal.Message);
        }

        await WriteAsync(http.Response, reply);
    }

    public RouteKind KindOf(HttpContext http) => FindMethods(PathOf(http))?[0].Kind ?? RouteKind.Records;

    private static string PathOf(HttpContext http)
    {
        // The path of the request object has lost "%2F", "." and "..", which keys and ids can have.
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var full = target.StartsWith('/') ? Uri.UnescapeDataString(target.Split('?', 2)[0]) : http.Request.Path.Value ?? string.Empty;
        return full.StartsWith(Root, StringComparison.Ordinal) ? full[Root.Length..] : string.Empty;
    }

    private Route[]? FindMethods(string path) => Array.Find(_paths, methods => methods[0].Matches(path));

    private async Task<Reply> HandleAsync(HttpContext http)
    {
        var path = PathOf(http);
        var methods = FindMethods(path) ?? throw LeftOutRoutes.Refuse(path);
        if (Array.Find(methods, route => route.Accepts(http.Request)) is not { } found)
        {
            http.Response.Headers.Allow = string.Join(',', methods.Select(static route => route.Method));
            return Reply.Text(StatusCodes.Status405MethodNotAllowed, $"method {http.Request.Method} not allowed");
        }

        var client = await options.SignIn(http, Credentials.Read(http.Request));
        var remote = FindRemote(http.Request.Query["dc"].FirstOrDefault());
        var name = path[found.Path.Length..];
        var request = new ConsulRequest(http, name, client, Origin.Of(http, options)) { IsRemote = remote is not null };
        CheckParameters(request);
        return await (remote is null || found.Path == "catalog/datacenters" ? found.Handle(request) : remote.HandleAsync(found, request));
    }

    /// <summary>Returns the other site with a name; null for the local one.</summary>
    private RemoteDatacenter? FindRemote(string? name) =>
        string.IsNullOrEmpty(name) || name.Equals(options.Datacenter, StringComparison.OrdinalIgnoreCase)
            ? null
            : Array.Find(datacenters, other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? throw ConsulException.Failed(
                $"No path to datacenter: this is {options.Datacenter}. --consul-datacenter sets the name, and the proxy's --registries "
                + "adds other sites.");

    private static void CheckParameters(ConsulRequest request)
    {
        if (request.Find("ns") is not (null or "" or "default") || request.Find("partition") is not (null or "" or "default"))
        {
            throw ConsulException.BadRequest("Invalid query parameter: the only namespace and the only partition are \"default\"");
        }

        if (request.Find("peer") is { Length: > 0 })
        {
            throw LeftOutRoutes.Refuse("peering");
        }

        if (request.Has("stale") && request.Has("consistent"))
        {
            throw ConsulException.BadRequest("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
    }

    private ConsulException Translate(Exception failure)
    {
        switch (failure)
        {
            case ConsulException refusal:
                return refusal;
            case BadHttpRequestException bad:
                return new ConsulException(bad.StatusCode, bad.Message);
            case CoordinationException { Error: CoordinationError.Unauthenticated }:
                return ConsulException.Denied($"send the token of a user, or NAME:PASSWORD as the token. {failure.Message}");
            case CoordinationException { Error: CoordinationError.PermissionDenied }:
                return ConsulException.Denied(failure.Message);
            case CoordinationException when failure.Message.StartsWith("coordination: the limit", StringComparison.Ordinal):
                return new ConsulException(StatusCodes.Status429TooManyRequests, failure.Message);
            case CoordinationException when failure.Message.Contains("too many operations", StringComparison.Ordinal):
                return ConsulException.TooLarge("Transaction needs too many operations in the store. Split it, or raise --max-txn-ops.");
            case CoordinationException when failure.Message.Contains("too large", StringComparison.Ordinal):
                return ConsulException.TooLarge(failure.Message);
            case UnavailableException:
                return ConsulException.Failed($"No cluster leader. {failure.Message}");
            case CoordinationException:
                return ConsulException.Failed(failure.Message);
            default:
                Log.Failed(logger, failure);
                return ConsulException.Failed("The request failed unexpectedly. The log of the server has the reason.");
        }
    }

    private async Task WriteAsync(HttpResponse response, Reply reply)
    {
        response.StatusCode = reply.Status;
        response.ContentType = reply.ContentType;
        response.ContentLength = reply.Body.Length;
        var headers = response.Headers;
        headers["X-Consul-KnownLeader"] = options.HasLeader() && reply.StaleFor is null ? "true" : "false";
        var silence = Math.Max(0, (long)(reply.StaleFor?.TotalMilliseconds ?? 0));
        headers["X-Consul-LastContact"] = silence.ToString(CultureInfo.InvariantCulture);
        headers["X-Consul-ContentHash"] = reply.ContentHash;
        if (reply.Index is { } index)
        {
            headers["X-Consul-Index"] = index.ToString(CultureInfo.InvariantCulture);
        }

        if (!reply.Body.IsEmpty)
        {
            // Browsers must not take a stored value for a page.
            headers.XContentTypeOptions = "nosniff";
            headers.ContentSecurityPolicy = "sandbox";
            await response.Body.WriteAsync(reply.Body);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7241, Level = LogLevel.Error, Message = "a request to Consul's API failed unexpectedly")]
        public static partial void Failed(ILogger logger, Exception failure);
    }
}
