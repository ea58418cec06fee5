using System.Collections.Frozen;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Forward authentication with Traefik's protocol. The authentication service gets a GET request with the client's headers. Status 2xx
/// admits the request, and the client gets any other response below 500, such as a redirect to a sign-in page. Any thread.
/// </summary>
internal sealed class ForwardCheck(ForwardEntry forward, AuthenticationService service, PublicScheme scheme, TimeProvider time)
{
    private const int BodyBytesMax = 64 * 1024;
    private const string Refused = "The authentication service has refused the request.";

    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(5);

    /// <summary>Headers that describe a connection or a body. They are copied in neither direction.</summary>
    private static readonly FrozenSet<string> NotCopied = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "Alt-Svc", "Connection", "Content-Length", "Expect", "Host", "HTTP2-Settings", "Keep-Alive",
        "Proxy-Authenticate", "Proxy-Authorization", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade");

    /// <summary>Authentication services read the original request from headers with these prefixes, so clients must not set them.</summary>
    private static readonly string[] Described = ["X-Forwarded-", "X-Original-", "X-Real-IP", "X-Replaced-Path", "Forwarded"];

    /// <summary>The endings of the identity headers that the access log may show. Other headers can contain tokens.</summary>
    private static readonly string[] UserEndings = ["User", "Username", "Email"];

    private readonly string? _userHeader = UserEndings
        .SelectMany(ending => (forward.Headers ?? []).Where(name => name.EndsWith(ending, StringComparison.OrdinalIgnoreCase)))
        .FirstOrDefault();

    private readonly TimeSpan _timeout = forward.Timeout is null ? TimeoutDefault : Durations.Find(forward.Timeout)!.Value;
    private readonly string _path = new Uri(forward.Url ?? $"http://localhost{forward.Path}").PathAndQuery;

    /// <summary>Returns the refusal of a request; null if the authentication service admits it.</summary>
    public async ValueTask<AccessRefusal?> CheckAsync(HttpContext context)
    {
        if (!service.Places.TryEnter())
        {
            return Fail($"{AuthenticationService.PendingMax} requests are already waiting for it");
        }

        HttpResponseMessage? response = null;
        HttpResponseMessage? other = null;
        var begin = time.GetTimestamp();
        try
        {
            using var timeout = new CancellationTokenSource(_timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.RequestAborted);

            // The normalized path: otherwise "/public/../admin" or "/%61dmin" could pass a rule of the authentication service.
            var (path, prefixLength) = GetMatchedPath(context);
            var uri = RequestTarget.Normalize(new PathString(path), context.Request);
            response = await service.SendAsync(context, authority => CreateRequest(context, authority, uri), either.Token);

            // The instance may read "//admin" as "/admin", so the service must admit that path as well.
            foreach (var spelling in response.IsSuccessStatusCode ? PathSpellings.FindOthers(path, prefixLength) : [])
            {
                other?.Dispose();
                other = await service.SendAsync(context, authority => CreateRequest(context, authority, spelling), either.Token);
                if (!other.IsSuccessStatusCode)
                {
                    (response, other) = (other, response);
                    break;
                }
            }

            if (response.IsSuccessStatusCode)
            {
                Admit(context, response.Headers.NonValidated);
                return null;
            }

            if ((int)response.StatusCode is < StatusCodes.Status300MultipleChoices or >= StatusCodes.Status500InternalServerError)
            {
                return Fail($"it responded with status {(int)response.StatusCode}");
            }

            await response.Content.LoadIntoBufferAsync(BodyBytesMax, either.Token);
            return CopyRefusal(context, response, await response.Content.ReadAsByteArrayAsync(either.Token));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            return context.RequestAborted.IsCancellationRequested
                ? Abandon(context, time.GetElapsedTime(begin))
                : Fail(failure is OperationCanceledException ? "it did not respond in time" : failure.GetBaseException().Message);
        }
        finally
        {
            response?.Dispose();
            other?.Dispose();
            service.Places.Leave();
        }
    }

    private HttpRequestMessage CreateRequest(HttpContext context, string authority, string path)
    {
        var original = context.Request;
        var request = new HttpRequestMessage(HttpMethod.Get, authority + _path);
        foreach (var (name, values) in original.Headers)
        {
            if (!NotCopied.Contains(name) && !Described.Any(prefix => IdentityHeaders.StartsWith(name, prefix)))
            {
                request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
            }
        }

        var client = ClientAddress.FindKnown(context);
        var address = client is { IsIPv4MappedToIPv6: true } ? client.MapToIPv4() : client;
        request.Headers.TryAddWithoutValidation(ForwardedTransform.For, address?.ToString());
        request.Headers.TryAddWithoutValidation(ForwardedTransform.Proto, scheme.IsHttps(context) ? Uri.UriSchemeHttps : Uri.UriSchemeHttp);
        request.Headers.TryAddWithoutValidation(ForwardedTransform.Host, GetMatchedHost(original.Host));

        // A WebSocket over HTTP/2 is routed and forwarded as GET. Routes ignore the case of a method, and "delete" is sent as DELETE.
        var isWebSocket = context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true };
        request.Headers.TryAddWithoutValidation("X-Forwarded-Method", isWebSocket ? HttpMethods.Get : original.Method.ToUpperInvariant());
        request.Headers.TryAddWithoutValidation("X-Forwarded-Uri", path + RequestTarget.Escape(original.QueryString.ToUriComponent()));
        return request;
    }

    /// <summary>Routes ignore letter case and a final dot. The rules of the authentication service may not.</summary>
    private static string GetMatchedHost(HostString host) =>
        host.ToUriComponent().Replace(".:", ":", StringComparison.Ordinal).TrimEnd('.').ToLowerInvariant();

    /// <summary>Returns the path with its prefix as the route spells it, because the instance may not see the prefix.</summary>
    private static (string Path, int PrefixLength) GetMatchedPath(HttpContext context)
    {
        var pattern = context.GetEndpoint()?.Metadata.GetMetadata<RouteModel>()?.Config.Match.Path ?? "/";
        var prefix = new PathString(pattern[..pattern.LastIndexOf('/')]);
        var (start, path) = (context.Request.PathBase.Value ?? string.Empty, context.Request.Path);
        return path.StartsWithSegments(prefix, out var rest)
            ? (start + prefix.Value + rest.Value, start.Length + (prefix.Value?.Length ?? 0))
            : (start + path.Value, start.Length);
    }

    private void Admit(HttpContext context, HttpHeadersNonValidated headers)
    {
        foreach (var name in forward.Headers ?? [])
        {
            context.Request.Headers[name] = headers.TryGetValues(name, out var values) ? new StringValues([.. values]) : StringValues.Empty;
        }

        if (_userHeader is not null && LoggedResponse.Find(context) is { } logged)
        {
            logged.User ??= context.Request.Headers[_userHeader];
        }

        if (forward.Cookies is { } names && headers.TryGetValues(HeaderNames.SetCookie, out var cookies))
        {
            string[] copied = [.. cookies.Where(cookie => names.Contains(cookie.Split('=', 2)[0].Trim()))];
            context.Features.Set(new AuthenticationCookies(copied));
            context.Response.Headers.Append(HeaderNames.SetCookie, new StringValues(copied));
        }
    }

    /// <summary>Copies status and headers of the service's refusal to the response. gRPC clients get the proxy's error instead.</summary>
    private static AccessRefusal CopyRefusal(HttpContext context, HttpResponseMessage response, byte[] body)
    {
        var status = (int)response.StatusCode;
        if (ErrorResponses.IsGrpc(context.Request))
        {
            return new AccessRefusal(status == StatusCodes.Status403Forbidden ? status : StatusCodes.Status401Unauthorized, Refused);
        }

        LoggedResponse.Find(context)?.Reason = Refused;
        context.Response.StatusCode = status;
        InstanceResponse.Set(context, status);
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            if (!NotCopied.Contains(name))
            {
                context.Response.Headers[name] = new StringValues([.. values]);
            }
        }

        return new AccessRefusal(status, Text: null) { Body = body };
    }

    /// <summary>A check is never a long poll, so a client that has waited long shows that the service hangs.</summary>
    private AccessRefusal Abandon(HttpContext context, TimeSpan waited)
    {
        if (waited >= ServiceTraffic.HangMin)
        {
            service.ReportFailure("it did not respond before the client cancelled the request");
            context.Features.Set(HiddenFailure.AbandonedCheck);
        }

        return new(StatusCodes.Status400BadRequest, "The client cancelled the request before the authentication service responded.");
    }

    private AccessRefusal Fail(string reason)
    {
        service.ReportFailure(reason);
        return AccessRefusal.Unavailable("The request cannot be checked, because the authentication service is not available.");
    }
}
