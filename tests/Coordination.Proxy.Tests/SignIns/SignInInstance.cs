using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy.Tests.SignIns;

/// <summary>
/// Responds like IIS with Windows authentication: a sign-in belongs to the connection. The token <c>hello</c> gets a challenge, which
/// <c>USER:CHALLENGE</c> answers on the same connection. <c>USER:ticket</c> needs no challenge, as with Kerberos.
/// </summary>
internal sealed class SignInInstance
{
    private readonly ConcurrentDictionary<string, string> _users = new();

    /// <summary>Gets the number of open connections that are signed in.</summary>
    public int SignedIn => _users.Count;

    /// <summary>Gets the path and the user of each request; a dash for no user.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The handler for a <see cref="Backend"/>.</summary>
    public Task RespondAsync(HttpContext context)
    {
        var (connection, headers) = (context.Connection.Id, context.Request.Headers);
        if ($"{headers.Authorization}{headers.ProxyAuthorization}".Split(' ', ':') is [var scheme, var name, .. var proof])
        {
            if (proof is [var given] && (given == connection || given == "ticket"))
            {
                _users[connection] = name;
                context.Features.GetRequiredFeature<IConnectionLifetimeFeature>().ConnectionClosed
                    .Register(() => _users.TryRemove(connection, out _));
            }
            else
            {
                _users.TryRemove(connection, out _);
                context.Response.Headers.WWWAuthenticate = $"{scheme} {connection}";
            }
        }

        var user = _users.GetValueOrDefault(connection);
        Requests.Enqueue($"{context.Request.Path} {user ?? "-"}");
        context.Response.StatusCode = user is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status200OK;
        return user is null ? Task.CompletedTask : context.Response.WriteAsync(user);
    }
}
