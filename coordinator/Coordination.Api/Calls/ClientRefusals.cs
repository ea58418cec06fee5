using Coordination.Api.Unary;
using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Tells a client the cause of a refusal, and whether a retry can help.</summary>
internal static class ClientRefusals
{
    /// <summary>Sends the cause in a header, because clients recognize etcd's errors only by their exact text.</summary>
    public static void SendCause(IFeatureCollection? features, string? cause)
    {
        if (cause is not null && features?.Get<IHttpResponseFeature>() is { HasStarted: false } response)
        {
            response.Headers[CallFailure.CauseHeader] = UnaryCall.Escape(cause);
        }
    }

    /// <summary>Sends the cause of a failed call, and returns the status for its client.</summary>
    public static Status Complete(Status status, Exception failure, object? request, IFeatureCollection features)
    {
        SendCause(features, (failure as RefusedException)?.Refusal.Cause ?? (failure as ExplainedException)?.Cause);

        // Clients that read pages ask for smaller ones only after a final error.
        return MemoryRefusals.IsTooLargeNow(status.Detail) && request is not RangeRequest { Limit: > 1 }
            ? new Status(StatusCode.Unavailable, status.Detail)
            : status;
    }
}
