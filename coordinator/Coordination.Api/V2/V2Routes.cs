using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Coordination.Api.V2;

/// <summary>Serves etcd's v2 API on the client ports, if it is turned on.</summary>
internal static class V2Routes
{
    private const string Prefix = "/v2";
    private const string KeyMethods = "HEAD,GET,PUT,POST,DELETE";
    private const string ReadMethods = "GET,HEAD";

    public static IServiceCollection AddV2(this IServiceCollection services)
    {
        services.AddSingleton<NodeStore>();
        services.AddSingleton<NodeStatistics>();
        services.AddSingleton<LeaderTenure>();
        services.AddSingleton<V2Response>();
        services.AddSingleton<KeysEndpoint>();
        services.AddSingleton<MembersEndpoint>();
        services.AddSingleton<StatisticsEndpoint>();
        services.AddSingleton<AccessEndpoint>();
        return services;
    }

    public static void MapV2(this IEndpointRouteBuilder endpoints)
    {
        var provider = endpoints.ServiceProvider;
        if (!provider.GetRequiredService<EtcdServiceOptions>().HasV2)
        {
            return;
        }

        var signIn = provider.GetRequiredService<BasicSignIn>();
        var keys = provider.GetRequiredService<KeysEndpoint>();
        var members = provider.GetRequiredService<MembersEndpoint>();
        var statistics = provider.GetRequiredService<StatisticsEndpoint>();
        var access = provider.GetRequiredService<AccessEndpoint>();
        endpoints.Map(Prefix + "/{**rest}", async http =>
        {
            if (provider.GetRequiredService<EtcdServiceOptions>().IsWitness)
            {
                http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                await http.Response.WriteAsync("this member is a witness and has no data", http.RequestAborted).ConfigureAwait(false);
                return;
            }

            if (!ClientPort.Has(http))
            {
                http.Response.StatusCode = StatusCodes.Status404NotFound;
                return;
            }

            await signIn.AcceptAsync(http).ConfigureAwait(false);
            var path = ReadPath(http);
            if (NodePath.Clean(path) is var clean && clean != path.TrimEnd('/'))
            {
                http.Response.Redirect(clean + http.Request.QueryString, permanent: true);
                return;
            }

            await (clean.Split('/', 4) switch
            {
                [_, _, "keys", .. var rest] =>
                    AnswerAsync(http, KeyMethods, () => keys.AnswerAsync(http, NodePath.Root + string.Concat(rest))),
                [_, _, "machines"] => AnswerAsync(http, ReadMethods, () => members.AnswerMachinesAsync(http)),
                [_, _, "members", .. var rest] => members.AnswerAsync(http, string.Concat(rest)),
                [_, _, "stats", .. var rest] => AnswerAsync(http, ReadMethods, () => statistics.AnswerAsync(http, string.Concat(rest))),
                [_, _, "auth", var rest] => access.AnswerAsync(http, rest),
                _ => RefusePathAsync(http),
            }).ConfigureAwait(false);
        }).WithMetadata(CallPolicies.V2);
    }

    /// <summary>Refuses the method of a request and names those that are possible.</summary>
    public static Task RefuseMethodAsync(HttpContext http, string allowed)
    {
        http.Response.Headers.Allow = allowed;
        http.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
        return Task.CompletedTask;
    }

    private static Task AnswerAsync(HttpContext http, string allowed, Func<Task> answer) =>
        allowed.Split(',').Contains(http.Request.Method) ? answer() : RefuseMethodAsync(http, allowed);

    private static Task RefusePathAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }

    /// <summary>Decodes the path as the client sent it, because ASP.NET Core leaves encoded slashes as they are.</summary>
    private static string ReadPath(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? target : target[..query];
        try
        {
            return path.StartsWith('/') ? FormText.Decode(path, isForm: false) : http.Request.Path;
        }
        catch (V2Exception)
        {
            return http.Request.Path;
        }
    }
}
