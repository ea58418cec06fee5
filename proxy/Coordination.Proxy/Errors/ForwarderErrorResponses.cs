using System.Net.Sockets;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Describes failures of YARP's forwarder for clients.</summary>
internal static class ForwarderErrorResponses
{
    /// <summary>Returns the response to a request that could not be forwarded; null for any other request.</summary>
    public static ErrorResponse? Find(HttpContext context)
    {
        if (context.Features.Get<IForwarderErrorFeature>() is not { } failure
            || context.Features.Get<IReverseProxyFeature>() is not { } proxied)
        {
            return null;
        }

        var service = proxied.Cluster.Config.ClusterId;
        var (error, text) = failure.Error switch
        {
            ForwarderError.NoAvailableDestinations =>
                (ProxyError.DestinationUnavailable, $"No instance of the service '{service}' is available."),
            ForwarderError.Request => OfConnection(failure.Exception, service),
            ForwarderError.RequestTimedOut =>
                (ProxyError.ResponseTimeout, $"The service '{service}' did not respond in time."),
            ForwarderError.RequestBodyClient when context.Response.StatusCode == StatusCodes.Status413PayloadTooLarge =>
                (ProxyError.RequestDenied, BodyLimit.Text),
            ForwarderError.RequestBodyClient =>
                (ProxyError.RequestError, "The body of the request did not arrive completely, or not in time."),
            ForwarderError.RequestCreation => (ProxyError.RequestError, "The request cannot be forwarded as it is."),
            ForwarderError.ResponseHeaders =>
                (ProxyError.Protocol, $"The service '{service}' sent a response with headers that cannot be forwarded."),
            ForwarderError.ResponseBodyDestination =>
                (ProxyError.ResponseIncomplete, $"The service '{service}' aborted its response."),
            _ => (ProxyError.ConnectionTerminated, $"The connection to the service '{service}' was closed."),
        };
        return new ErrorResponse(context.Response.StatusCode, error, text);
    }

    private static (string Error, string Text) OfConnection(Exception? exception, string service) =>
        exception is HttpRequestException failure
            ? failure.HttpRequestError switch
            {
                HttpRequestError.NameResolutionError =>
                    (ProxyError.NameNotResolved, $"The address of the service '{service}' has a name that cannot be resolved."),
                HttpRequestError.ConnectionError when failure.InnerException is SocketException { SocketErrorCode: SocketError.TimedOut } =>
                    (ProxyError.ConnectionTimeout, $"The service '{service}' did not accept a connection in time."),
                HttpRequestError.ConnectionError when LocalFaults.Contains(failure) =>
                    (ProxyError.LimitReached, "The proxy cannot open another connection now."),
                HttpRequestError.ConnectionError =>
                    (ProxyError.ConnectionRefused, $"The service '{service}' does not accept connections."),
                HttpRequestError.SecureConnectionError =>
                    (ProxyError.Tls, $"The TLS handshake with the service '{service}' failed."),
                HttpRequestError.ExtendedConnectNotSupported =>
                    (ProxyError.UpgradeFailed, $"The service '{service}' does not support WebSockets over HTTP/2."),
                HttpRequestError.ConfigurationLimitExceeded =>
                    (ProxyError.ResponseHeadersTooLong, $"The service '{service}' sent a response with too long headers."),
                HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError =>
                    (ProxyError.Protocol, $"The service '{service}' sent an invalid HTTP response, or rejected the form of the request."),
                _ => (ProxyError.ConnectionTerminated, $"The service '{service}' closed the connection without a response."),
            }
            : (ProxyError.ConnectionTerminated, $"The service '{service}' closed the connection without a response.");
}
