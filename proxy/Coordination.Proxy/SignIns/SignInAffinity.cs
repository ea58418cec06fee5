using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Gives a client that signs in by NTLM or Negotiate a private connection, and keeps the client with that instance. With HTTP/1.1, the
/// sign-in ends with the client's connection. An HTTP/2 connection can carry the requests of several users, so there the sign-in
/// ends with the request that completes it. Any thread.
/// </summary>
internal sealed class SignInAffinity
{
    /// <summary>Whether any client has signed in. Until then, requests need no lookup in their connection.</summary>
    private volatile bool _isUsed;

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var hasToken = SignInSchemes.HasToken(context.Request.Headers.Authorization);
        if (hasToken)
        {
            _isUsed = true;
        }
        else if (!_isUsed || !IsSequential(context.Request))
        {
            return next(context);
        }

        var service = context.GetReverseProxyFeature().Cluster.Config.ClusterId;
        var client = HttpProtocol.IsHttp3(context.Request.Protocol) ? null : ClientSignIns.Find(context, isCreated: hasToken);
        var known = client?.Take(service);
        return known is null && !hasToken ? next(context) : ForwardAsync(context, next, client, known ?? new SignIn(service));
    }

    /// <summary>Returns whether a client stays with its instance. It leaves one that drains or has lost its share, if it can.</summary>
    public static bool MayStay(ServicePolicy policy, DestinationState instance, IReadOnlyList<DestinationState> available) =>
        DrainingReserve.Preferred(available).Contains(instance)
        && (TrafficSplit.HasShare(policy, instance) || !available.Any(other => TrafficSplit.HasShare(policy, other)));

    private static async Task ForwardAsync(HttpContext context, RequestDelegate next, ClientSignIns? client, SignIn signIn)
    {
        try
        {
            var proxied = context.GetReverseProxyFeature();
            if (signIn.Destination is { } instance
                && MayStay(ClusterPolicy.Of(proxied.Cluster.Config), instance, proxied.AvailableDestinations))
            {
                proxied.AvailableDestinations = instance;
            }

            UpstreamCall.Of(context).SignIn = signIn;
            await next(context);
        }
        finally
        {
            if (client is not null && (IsSequential(context.Request) || IsChallenge(context.Response)))
            {
                client.Keep(signIn);
            }
            else
            {
                signIn.Dispose();
            }
        }
    }

    private static bool IsSequential(HttpRequest request) =>
        HttpProtocol.IsHttp11(request.Protocol) || HttpProtocol.IsHttp10(request.Protocol);

    private static bool IsChallenge(HttpResponse response) =>
        response.StatusCode == StatusCodes.Status401Unauthorized && SignInSchemes.HasToken(response.Headers.WWWAuthenticate);
}
