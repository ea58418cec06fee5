using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Api.Gateway;
using Coordination.Api.OpenApi;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Routing.Template;

namespace Coordination.Api.Json;

/// <summary>
/// The routes by which methods are reached with plain HTTP and JSON, on ports for clients only: those for metrics do not reach the store.
/// Filled when methods are bound, which is before anything is served.
/// </summary>
internal sealed class HttpRoutes(EtcdServiceOptions options, BasicSignIn signIn)
{
    /// <summary>What the routes of recipes begin with. Nothing of etcd's does.</summary>
    public const string Prefix = "/v1";

    private readonly List<(HttpRoute Route, Func<HttpContext, Task> Method, CallPolicy Policy)> _all = [];
    private readonly List<(HttpRoute Route, string Method)> _own = [];

    /// <summary>All of them.</summary>
    public IEnumerable<HttpRoute> All => _all.Select(static entry => entry.Route);

    /// <summary>Adds the routes of a method: its own, if it has one, and those of etcd's gateway, if it is one of etcd's.</summary>
    /// <param name="method">Its name in the protocol.</param>
    /// <param name="route">Its own.</param>
    /// <param name="call">Carries it out.</param>
    public void Add(string method, HttpRoute? route, Func<HttpContext, JsonDialect, Task> call)
    {
        var policy = CallPolicies.Of(method);
        if (route is not null)
        {
            _all.Add((route, http => ServeAsync(http, RecipeJson.Instance), policy));
            _own.Add((route, method));
        }

        foreach (var path in options.HasGateway ? GatewayPaths.Of(method) : [])
        {
            _all.Add((HttpRoute.Post(path), AnswerAsync, policy));
        }

        Task AnswerAsync(HttpContext http)
        {
            GatewayMetadata.Accept(http.Request.Headers);
            return ServeAsync(http, EtcdJson.Instance);
        }

        async Task ServeAsync(HttpContext http, JsonDialect dialect)
        {
            await signIn.AcceptAsync(http).ConfigureAwait(false);
            await call(http, dialect).ConfigureAwait(false);
        }
    }

    /// <summary>Maps the routes, their OpenAPI document, and an error for every other path below their prefixes.</summary>
    public void Map(IEndpointRouteBuilder endpoints)
    {
        // Like gRPC's reflection, the document needs no user: it has nothing of the store.
        var document = new Lazy<byte[]>(() => OpenApiDocument.Write(_own), LazyThreadSafetyMode.PublicationOnly);
        _all.Add((
            HttpRoute.Get(Prefix + "/openapi.json"), http => JsonCall.WriteAsync(http, document.Value, http.RequestAborted),
            CallPolicies.Other));
        foreach (var (route, method, policy) in _all)
        {
            var dialect = DialectOf(route.Pattern);
            endpoints.MapMethods(route.Pattern, [route.Verb], http => ClientPort.Has(http) ? method(http) : RefuseAsync(http, dialect))
                .WithMetadata(policy);
        }

        foreach (var prefix in GatewayPaths.Prefixes.Append(Prefix))
        {
            var dialect = DialectOf(prefix);
            endpoints.Map(prefix + "/{**rest}", http => RefuseAsync(http, dialect));
        }
    }

    private static JsonDialect DialectOf(string pattern) =>
        pattern.StartsWith(Prefix, StringComparison.Ordinal) ? RecipeJson.Instance : EtcdJson.Instance;

    private static bool Matches(HttpRoute route, HttpContext http) =>
        new TemplateMatcher(TemplateParser.Parse(route.Pattern), []).TryMatch(http.Request.Path, []);

    private Task RefuseAsync(HttpContext http, JsonDialect dialect)
    {
        string[] allowed = [.. All.Where(route => ClientPort.Has(http) && Matches(route, http)).Select(static route => route.Verb)];
        var asked = $"{http.Request.Method} {http.Request.Path}";
        if (allowed.Length == 0)
        {
            return JsonCall.RefuseAsync(http, dialect, new Status(StatusCode.NotFound, $"there is no {asked}"));
        }

        http.Response.Headers.Allow = string.Join(", ", allowed);
        var refusal = new Status(StatusCode.Unimplemented, $"there is no {asked}, only {http.Response.Headers.Allow}");
        return JsonCall.RefuseAsync(http, dialect, refusal, StatusCodes.Status405MethodNotAllowed);
    }
}
