using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Decides whether an attempt shows that the instance is unhealthy. An instance fails if it does not respond. Any response, whatever its
/// status, and any error of the client count as healthy or as unknown.
/// </summary>
internal static class AttemptOutcome
{
    /// <summary>
    /// HTTP/2 error codes that a server uses to reject a single request, for example because its path is too long (RFC 9113, section 7).
    /// </summary>
    private const long NoError = 0x0;
    private const long ProtocolError = 0x1;
    private const long Cancel = 0x8;
    private const long EnhanceYourCalm = 0xb;

    /// <summary>Returns whether the instance failed; null if the attempt says nothing about it.</summary>
    public static bool? IsFailed(HttpContext context)
    {
        if (InstanceResponse.Find(context) is not null)
        {
            return false;
        }

        if (context.Features.Get<IForwarderErrorFeature>() is not { } failure)
        {
            return null;
        }

        var body = context.Request.Body as ObservedBody;
        if (failure.Error == ForwarderError.RequestTimedOut || context.Features.Get<Attempt>() is { IsTimedOut: true })
        {
            // If the client is still sending the request, the client may be the slow one.
            return body is { IsUnfinished: true } ? null : true;
        }

        // An instance may close the connection during an upload to reject it. If the instance has really failed, the next request shows
        // it.
        return failure.Error == ForwarderError.Request && body is not { IsRejected: true } && IsOfInstance(failure.Exception) ? true : null;
    }

    /// <summary>Returns whether the client sent its whole request, and cancelled it before the instance began to respond.</summary>
    public static bool IsAbandoned(HttpContext context) =>
        context.Features.Get<IForwarderErrorFeature>() is { Error: ForwarderError.RequestCanceled }
        && InstanceResponse.Find(context) is null && context.Features.Get<Attempt>() is not { IsTimedOut: true }
        && context.Request.Body is not ObservedBody { IsUnfinished: true };

    /// <summary>Returns whether an exception of the HTTP client means that the instance is unavailable or broken.</summary>
    public static bool IsOfInstance(Exception? exception) =>
        exception is HttpRequestException failure && !LocalFaults.Contains(failure) && !IsRefusal(failure);

    private static bool IsRefusal(HttpRequestException failure) => failure.HttpRequestError switch
    {
        HttpRequestError.ConfigurationLimitExceeded or HttpRequestError.ExtendedConnectNotSupported => true,
        HttpRequestError.HttpProtocolError => failure.InnerException is HttpProtocolException
        {
            ErrorCode: NoError or ProtocolError or Cancel or EnhanceYourCalm,
        },
        _ => false,
    };
}
