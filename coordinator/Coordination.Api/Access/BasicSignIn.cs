using System.Net.Http.Headers;
using System.Text;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;

namespace Coordination.Api.Access;

/// <summary>
/// Signs in HTTP requests with a name and password (HTTP Basic). Known passwords need no verification, so that bcrypt does not run for
/// every request. Thread-safe.
/// </summary>
internal sealed class BasicSignIn(AccessControl access, SignIns signIns, Passwords passwords)
{
    private const string Scheme = "Basic";

    /// <summary>
    /// Signs a request in if it has a name and password, and no token. The result is a <see cref="BasicUser"/>, so the called method
    /// reports a refusal.
    /// </summary>
    public async ValueTask AcceptAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        if (access.IsEnabled
            && !headers.ContainsKey(CallerIdentification.TokenHeader)
            && AuthenticationHeaderValue.TryParse(headers.Authorization, out var given)
            && Scheme.Equals(given.Scheme, StringComparison.OrdinalIgnoreCase))
        {
            http.Features.Set(await SignInAsync(given.Parameter, http).ConfigureAwait(false));
        }
    }

    private static string[] Decode(string? credentials)
    {
        var bytes = new byte[credentials?.Length ?? 0];
        return Convert.TryFromBase64String(credentials ?? string.Empty, bytes, out var length)
            ? Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2)
            : [];
    }

    private async Task<BasicUser> SignInAsync(string? credentials, HttpContext http)
    {
        if (Decode(credentials) is not [var name, var password])
        {
            return new BasicUser(string.Empty, null, EtcdErrors.InvalidCredentials);
        }

        var local = access.Rules.FindUser(name);
        var connection = ConnectionUser.Of(http.Features.Get<IConnectionItemsFeature>()?.Items);
        if (local is not null && connection?.TryResume(name, passwords.IsKnown(password, local.PasswordHash)) == true)
        {
            return new BasicUser(name, new Caller(access, name) { Since = local.Since });
        }

        try
        {
            var (user, _) = await signIns.VerifyAsync(name, password, http.Connection.RemoteIpAddress, local).ConfigureAwait(false);
            connection?.OnSignedIn(name);
            return new BasicUser(name, new Caller(access, user.Name) { Since = user.Since });
        }
        catch (RpcException refusal)
        {
            var isWrong = EtcdErrors.Is(refusal, EtcdErrors.AuthFailed) || EtcdErrors.Is(refusal, EtcdErrors.NoPasswordUser);
            return new BasicUser(name, null, isWrong ? EtcdErrors.InvalidCredentials : refusal.Status);
        }
    }
}
