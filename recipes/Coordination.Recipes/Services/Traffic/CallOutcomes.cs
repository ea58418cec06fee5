using System.Net.Http;

namespace Coordination.Recipes;

/// <summary>Classifies responses and exceptions.</summary>
internal static class CallOutcomes
{
    public const string GrpcStatusHeader = "grpc-status";
    public const string GrpcTimeoutHeader = "grpc-timeout";

    // HTTP/2 error codes with which a server rejects a single request, for example for a long path (RFC 9113, section 7).
    private const long NoError = 0x0;
    private const long ProtocolError = 0x1;
    private const long Cancel = 0x8;
    private const long EnhanceYourCalm = 0xb;

    public static bool IsFailure(this CallOutcome outcome) => outcome is CallOutcome.Hung or CallOutcome.ServerError || outcome.IsOutage();

    /// <summary>Returns whether the instance is at fault, whatever the request was.</summary>
    public static bool IsOutage(this CallOutcome outcome) => outcome is CallOutcome.Unanswered or CallOutcome.Unreachable;

    /// <summary>Returns whether the instance has handled the request properly.</summary>
    public static bool IsServed(this CallOutcome outcome) => outcome is CallOutcome.Success or CallOutcome.ClientError;

    public static CallOutcome OfStatus(int status, string? grpcStatus = null) =>
        status >= 500 || FindServerError(grpcStatus) is not null ? CallOutcome.ServerError
        : status >= 400 || grpcStatus is not (null or "0" or "1") ? CallOutcome.ClientError
        : CallOutcome.Success;

    /// <summary>Classifies a response by its headers. A gRPC call that fails before its first message has its status there.</summary>
    public static CallOutcome OfResponse(HttpResponseMessage response) => OfStatus(
        (int)response.StatusCode,
        response.Version.Major > 1 && response.Headers.NonValidated.TryGetValues(GrpcStatusHeader, out var grpc) ? grpc.ToString() : null);

    /// <summary>Classifies an exception of the HTTP client.</summary>
    public static CallOutcome OfException(Exception? exception) => exception switch
    {
        SuspectAddressException { Cause: SuspicionCause.Claimed } => CallOutcome.Unknown,
        HttpRequestException failure when !LocalFaults.Contains(failure) && !IsRejection(failure) =>
            HttpRepeats.IsUnsent(failure) ? CallOutcome.Unreachable : CallOutcome.Unanswered,

        // Only its message distinguishes this timeout from others.
        OperationCanceledException { InnerException: TimeoutException timeout }
            when timeout.Message.Contains(nameof(SocketsHttpHandler.ConnectTimeout), StringComparison.Ordinal) => CallOutcome.Unreachable,
        _ => CallOutcome.Unknown,
    };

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

    /// <summary>Returns whether a request may wait indefinitely. Servers often send a stream's headers only with its first event.</summary>
    public static bool IsSubscription(string? contentType, bool hasGrpcTimeout, string? accept) =>
        contentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true ? !hasGrpcTimeout : IsEventStream(accept);

    public static bool IsEventStream(string? mediaTypes) =>
        mediaTypes?.Contains("text/event-stream", StringComparison.OrdinalIgnoreCase) == true;

    private static bool IsRejection(HttpRequestException failure) => failure.HttpRequestError switch
    {
        HttpRequestError.ConfigurationLimitExceeded or HttpRequestError.ExtendedConnectNotSupported => true,
        HttpRequestError.HttpProtocolError =>
            failure.InnerException is HttpProtocolException { ErrorCode: NoError or ProtocolError or Cancel or EnhanceYourCalm },
        _ => false,
    };
}
