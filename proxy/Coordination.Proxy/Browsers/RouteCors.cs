using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>
/// Applies the CORS policy of a route with ASP.NET Core's <see cref="CorsService"/>. The proxy responds to preflight requests, and replaces
/// the CORS headers of instances. Any thread.
/// </summary>
internal sealed class RouteCors(CorsEntry cors, ILoggerFactory loggers, RequestDelegate next)
{
    private const string HeaderPrefix = "Access-Control-";

    private static readonly TimeSpan MaxAgeDefault = TimeSpan.FromMinutes(10);

    private readonly CorsService _service = new(Options.Create(new CorsOptions()), loggers);
    private readonly CorsPolicy _policy = BuildPolicy(cors);

    public Task InvokeAsync(HttpContext context)
    {
        var result = _service.EvaluatePolicy(context, _policy);
        result.VaryByOrigin = false;
        context.Response.OnStarting(() =>
        {
            Apply(result, context.Response);
            return Task.CompletedTask;
        });
        if (!result.IsPreflightRequest)
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static CorsPolicy BuildPolicy(CorsEntry cors)
    {
        var policy = new CorsPolicyBuilder()
            .WithMethods([.. (cors.Methods ?? [BrowserCheck.Any]).Select(static method => method.ToUpperInvariant())])
            .WithHeaders([.. cors.Headers ?? [BrowserCheck.Any]])
            .WithExposedHeaders([.. cors.ExposeHeaders ?? []])
            .SetPreflightMaxAge(cors.MaxAge is null ? MaxAgeDefault : Durations.Find(cors.MaxAge)!.Value);
        policy = cors.Credentials == true ? policy.AllowCredentials() : policy;
        return cors.Origins!.Contains(BrowserCheck.Any)
            ? policy.AllowAnyOrigin().Build()
            : policy.WithOrigins([.. cors.Origins!.Select(BrowserCheck.FindOrigin).OfType<string>()])
                .SetIsOriginAllowedToAllowWildcardSubdomains().Build();
    }

    private void Apply(CorsResult result, HttpResponse response)
    {
        foreach (var name in response.Headers.Keys.Where(IsCorsHeader).ToList())
        {
            response.Headers.Remove(name);
        }

        _service.ApplyResult(result, response);

        // Also without an allowed origin: otherwise a cache would serve this response to the allowed ones.
        response.Headers.Append(HeaderNames.Vary, HeaderNames.Origin);
    }

    private static bool IsCorsHeader(string name) => name.StartsWith(HeaderPrefix, StringComparison.OrdinalIgnoreCase);
}
