using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>Decides which requests may be sent again after which failures.</summary>
internal static class RetryRules
{
    /// <summary>
    /// Returns whether sending a request again is safe. None of its body may have been read. In addition, either its method is idempotent
    /// (RFC 9110, section 9.2.2), or no connection was made, so that no instance can have received it.
    /// </summary>
    public static bool IsSafe(string method, bool isBodyUnread, ForwarderError error, Exception? exception) =>
        isBodyUnread && (HttpRepeats.IsIdempotent(method) ? IsOfDestination(error) : IsUnsent(error, exception));

    /// <summary>Returns whether a request was not sent, because no connection was made.</summary>
    public static bool IsUnsent(ForwarderError error, Exception? exception) =>
        error == ForwarderError.Request && HttpRepeats.IsUnsent(exception);

    /// <summary>Returns whether the instance or the network failed, and not the client or the proxy.</summary>
    public static bool IsOfDestination(ForwarderError error) => error
        is ForwarderError.Request or ForwarderError.RequestTimedOut or ForwarderError.RequestBodyDestination
        or ForwarderError.ResponseHeaders or ForwarderError.ResponseBodyDestination or ForwarderError.UpgradeRequestDestination
        or ForwarderError.UpgradeResponseDestination;
}
