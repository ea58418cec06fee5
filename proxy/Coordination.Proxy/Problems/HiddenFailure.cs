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

    /// <summary>Returns the failure of a completed request whose response began with a lower status; otherwise null.</summary>
    public static HiddenFailure? Find(HttpContext context)
    {
        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            return null;
        }

        if (InstanceResponse.Find(context) is null)
        {
            return AttemptRecorder.Find(context)?.Outcome == CallOutcome.Hung
                ? new("abandoned", $"no response from instance {InstanceOf(context)} before the client cancelled it")
                : context.Features.Get<IForwarderErrorFeature>()?.Exception is SuspectWaitException held
                ? new("abandoned", $"no response from the proxy: {held.Message}")
                : context.Features.Get<HiddenFailure>();
        }

        if (AttemptOutcome.IsBroken(context))
        {
            return new("aborted", $"an incomplete response from instance {InstanceOf(context)}");
        }

        return ErrorResponses.IsGrpc(context.Request) && CallOutcomes.FindServerError(AttemptOutcome.FindGrpcStatus(context)) is { } name
            ? new("grpc", $"the gRPC status {name} from instance {InstanceOf(context)}")
            : null;
    }

    private static string? InstanceOf(HttpContext context) => context.GetReverseProxyFeature().ProxiedDestination?.DestinationId;
}
