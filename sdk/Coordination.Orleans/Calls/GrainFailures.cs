using Coordination.Silo.Contracts;
using Grpc.Core;

namespace Coordination.Orleans;

/// <summary>Converts failures of grain calls to gRPC statuses.</summary>
internal static class GrainFailures
{
    /// <summary>Returns the failure of a call that was not processed, so that the client also repeats a write.</summary>
    public static RpcException NotSent(string reason) =>
        new(new Status(StatusCode.Unavailable, reason, new HttpRequestException(HttpRequestError.ConnectionError, reason)));

    /// <summary>Returns the failure of a call that may have been processed.</summary>
    public static RpcException Interrupted(string reason) => new(new Status(StatusCode.Unavailable, reason));

    /// <summary>Returns the failure in a reply whose outcome is not <see cref="StoreOutcome.Done"/>.</summary>
    public static RpcException Of(StoreReply reply) => reply.Outcome switch
    {
        StoreOutcome.Ended => new RpcException(new Status((StatusCode)reply.Code, reply.Detail ?? string.Empty)),
        StoreOutcome.NotServing => NotSent("The member does not serve now."),
        _ => Interrupted("The connection to the member was lost."),
    };

    /// <summary>Returns the first line of an exception message. Orleans appends message headers and stack traces.</summary>
    public static string ReasonOf(Exception failure)
    {
        const int LengthMax = 200;
        var text = failure is TimeoutException ? "no response in time" : failure.Message.Split('\n')[0].Trim();
        return text.Length > LengthMax ? $"{text[..LengthMax]}..." : text;
    }
}
