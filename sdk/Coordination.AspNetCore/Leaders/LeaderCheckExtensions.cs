using Coordination.AspNetCore;
using Coordination.Recipes;
using Microsoft.AspNetCore.Http;

namespace Microsoft.AspNetCore.Builder;

/// <summary>
/// Refuses requests that are not for the current leadership of an instance with <c>WithLeaderElection</c>. They get the status 421, and the
/// proxy and <c>HttpClient</c> send them to the new leader.
/// </summary>
public static class LeaderCheckExtensions
{
    /// <summary>
    /// Checks all requests that have the header <c>X-Coordination-Leader-Token</c>. A leader that resigns waits for those that it has
    /// accepted. Other requests, such as reads from followers and health checks, are not affected.
    /// </summary>
    /// <param name="application">The application. Add the check before middleware that changes data.</param>
    /// <exception cref="InvalidOperationException">The host has no registration with an election.</exception>
    public static IApplicationBuilder UseLeaderCheck(this IApplicationBuilder application)
    {
        ArgumentNullException.ThrowIfNull(application);
        return application.Use(next =>
        {
            var check = new LeaderCheck(application.ApplicationServices, name: null);
            return context =>
                context.Request.Headers.ContainsKey(ServiceLeader.TokenHeader) ? check.InvokeAsync(context, next) : next(context);
        });
    }

    /// <summary>Lets only the leader run endpoints, also for requests without a token, such as those of earlier proxies.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="endpoints">The endpoints, such as a group, the controllers or a gRPC service.</param>
    /// <param name="name">The name of the election in the host; null for any of them.</param>
    /// <example><code>
    /// app.MapPost("/orders", PlaceOrderAsync).RequireLeader();
    /// </code></example>
    public static TBuilder RequireLeader<TBuilder>(this TBuilder endpoints, string? name = null)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        endpoints.Add(endpoint =>
        {
            // Not all kinds of endpoints have the host's services yet.
            LeaderCheck? check = null;
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = context => (check ??= new LeaderCheck(context.RequestServices, name)).InvokeAsync(context, next);
        });
        return endpoints;
    }

    /// <summary>Returns the leadership in which a request runs. Use it for writes that only a leader may do.</summary>
    /// <param name="context">The request.</param>
    /// <exception cref="InvalidOperationException">The request was not checked.</exception>
    public static Leadership GetLeadership(this HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return context.Features.Get<LeaderRequests>()?.Leadership
            ?? throw new InvalidOperationException("The request runs in no leadership. Add RequireLeader() to its endpoint.");
    }
}
