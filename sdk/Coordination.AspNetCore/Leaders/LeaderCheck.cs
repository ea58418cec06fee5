using System.Globalization;
using Coordination.Recipes;
using Microsoft.AspNetCore.Http;

namespace Coordination.AspNetCore;

/// <summary>Runs a request only during the leadership that it is meant for, and delays a planned resignation until it ends.</summary>
internal sealed class LeaderCheck
{
    private readonly LeaderTraffic[] _elections;

    /// <exception cref="InvalidOperationException">The host has no such election.</exception>
    public LeaderCheck(IServiceProvider services, string? name)
    {
        _elections = HostedElection.GetTraffic(services, name);
        if (_elections.Length == 0)
        {
            throw new InvalidOperationException(
                $"The host has no registration with {(name is null ? "an election" : $"the election '{name}'")}. "
                + "Add one with services.AddServiceRegistration(\"orders\").WithLeaderElection().");
        }
    }

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // The middleware has admitted the request already. A resignation that has begun since waits for it.
        if (context.Features.Get<LeaderRequests>() is { } admitted && Array.Exists(_elections, one => one.Requests == admitted))
        {
            await next(context).ConfigureAwait(false);
            return;
        }

        if (TryEnter(context.Request.Headers[ServiceLeader.TokenHeader]) is not { } requests)
        {
            context.Response.StatusCode = ServiceLeader.RefusedStatus;
            context.Response.ContentType = "text/plain; charset=utf-8";
            await context.Response.WriteAsync("This instance is not the leader that the request is for. The request was not processed.\n")
                .ConfigureAwait(false);
            return;
        }

        try
        {
            context.Features.Set(requests);
            await next(context).ConfigureAwait(false);
        }
        finally
        {
            context.Features.Set<LeaderRequests>(null);
            requests.Leave();
        }
    }

    private LeaderRequests? TryEnter(string? token)
    {
        var epoch = long.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
        foreach (var election in _elections)
        {
            if (election.Requests is { } requests && (token is null || epoch == requests.Leadership.FencingToken.Value)
                && requests.TryEnter())
            {
                return requests;
            }
        }

        return null;
    }
}
