using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>A failure that no status of 500 or above shows.</summary>
/// <param name="Kind">The label in the metrics.</param>
/// <param name="Cause">What the client got, for the health verdict.</param>
internal sealed record HiddenFailure(string Kind, string Cause)
{
    public static HiddenFailure NoTcpTarget { get; } = new("tcp", "a TCP reset from the proxy: No instance accepted the connection.");

    public static HiddenFailure TcpLimit { get; } = new("tcp", "a TCP reset from the proxy: It cannot open another connection now.");

    /// <summary>Gets the failure of a request whose forward authentication hung. The check sets it as a feature.</summary>
    public static HiddenFailure AbandonedCheck { get; } =
        new("abandoned", "no response from the authentication service before the client cancelled it");

    /// <summary>Returns the failure of a request that hung; see <see cref="ResponseWaits"/>.</summary>
    public static HiddenFailure Abandoned(HttpContext context) =>
        new("abandoned", $"no response from instance {InstanceOf(context)} before the client cancelled it");

    /// <summary>Returns the failure of a completed request whose response began with a lower status; otherwise null.</summary>
    public static HiddenFailure? Find(HttpContext context)
    {
        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            return null;
        }

        if (context.Features.Get<IForwarderErrorFeature>() is { Error: ForwarderError.ResponseBodyDestination })
        {
            return new("aborted", $"an incomplete response from instance {InstanceOf(context)}");
        }

        return ErrorResponses.IsGrpc(context.Request) && FindServerError(FindGrpcStatus(context)) is { } name
            ? new("grpc", $"the gRPC status {name} from instance {InstanceOf(context)}")
            : null;
    }

    /// <summary>Returns the status of a gRPC call. A response without messages has it in the headers.</summary>
    public static string? FindGrpcStatus(HttpContext context) => (string?)context.Response.Headers["grpc-status"]
        ?? context.Features.Get<IHttpResponseTrailersFeature>()?.Trailers?["grpc-status"];

    /// <summary>Returns the name of a gRPC status that corresponds to 5xx; null for any other status.</summary>
    public static string? FindServerError(string? grpcStatus) => grpcStatus switch
    {
        "2" => "UNKNOWN",
        "4" => "DEADLINE_EXCEEDED",
        "12" => "UNIMPLEMENTED",
        "13" => "INTERNAL",
        "14" => "UNAVAILABLE",
        "15" => "DATA_LOSS",
        _ => null,
    };

    private static string? InstanceOf(HttpContext context) => context.GetReverseProxyFeature().ProxiedDestination?.DestinationId;
}
