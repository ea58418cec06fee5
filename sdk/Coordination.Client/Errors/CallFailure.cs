using System.Net.Http;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Classifies gRPC errors: those of etcd by status code and exact message, those of connections by the exception of the HTTP client.
/// </summary>
internal static class CallFailure
{
    /// <summary>The message for a call that the server has not accepted, because it was closing the connection.</summary>
    public const string NotAccepted = "The server closed the connection before it accepted the call.";

    /// <summary>The message for a sign-in with a wrong password or an unknown user.</summary>
    public const string PasswordRejected = "etcdserver: authentication failed, invalid user ID or password";

    /// <summary>The header with the cause of one of etcd's errors, percent-encoded.</summary>
    public const string CauseHeader = "coordination-cause";

    /// <summary>The HTTP/2 error code for a request that the server did not process (RFC 9113, section 8.7).</summary>
    private const long RefusedStream = 7;

    /// <summary>The HTTP client only says that a frame is missing, or that its own stream is closed.</summary>
    private const string HandshakeEnded =
        "The server closed the new connection. Check whether it needs https instead of http, or a client certificate";

    /// <summary>The beginning of the HTTP client's message about a new connection that ended before the request was sent.</summary>
    private const string NotEstablished = "An HTTP/2 connection could not be established";

    /// <summary>The beginning of the message of a witness, which has no data and refuses all requests for it.</summary>
    private const string IsWitness = "coordination: this member is a witness";

    /// <summary>A part of the messages about an application's budget. They name the command that raises it.</summary>
    private const string BudgetUsedUp = " in the budget of the application ";

    /// <summary>Messages of members that lack the memory or the disk for a request.</summary>
    private static readonly HashSet<string> Declines = new(StringComparer.Ordinal)
    {
        "etcdserver: too many requests", "coordination: the server's disk is stalled; use another member",
        "coordination: the server lags behind because its disk is full; use another member",
    };

    /// <summary>Messages of requests that were rejected before a server proposed them.</summary>
    private static readonly HashSet<string> NotBegun =
        new(Declines, StringComparer.Ordinal) { "etcdserver: no leader", "etcdserver: not leader", NotAccepted };

    /// <summary>Messages of servers that rejected a token because it is missing, unknown or outdated.</summary>
    private static readonly HashSet<string> TokenRejections = new(StringComparer.Ordinal)
    {
        "etcdserver: invalid auth token", "etcdserver: revision of auth store is old", "etcdserver: user name is empty",
    };

    /// <summary>
    /// Returns whether the server rejected the token of a request. The request was not processed; a retry with a new token may succeed.
    /// </summary>
    public static bool IsTokenRejected(Status status) => TokenRejections.Contains(status.Detail);

    /// <summary>Returns whether a member lacks the memory or the disk for a request. Another one may serve it.</summary>
    public static bool IsDeclined(Status status) => Declines.Contains(status.Detail);

    /// <summary>
    /// Returns whether an exception of a read or write means that its stream has ended. Reads throw exceptions of gRPC; writes can also
    /// throw those of the transport, or find the call completed.
    /// </summary>
    public static bool IsBrokenStream(Exception failure) =>
        failure is RpcException or OperationCanceledException or InvalidOperationException or IOException or HttpRequestException;

    /// <summary>Returns the reason of a failure without the layers that it went through, such as "Connection refused".</summary>
    public static string ReasonOf(Exception failure) => (failure switch
    {
        RpcException { Status.DebugException: { } cause } =>
            IsHandshakeEnded(cause.GetBaseException(), cause) ? HandshakeEnded : cause.GetBaseException().Message,
        RpcException error => FindCause(error) is { } sent ? $"{error.Status.Detail} ({sent})" : error.Status.Detail,
        _ => failure.GetBaseException().Message,
    }).TrimEnd('.');

    /// <summary>Returns the cause that the server has sent with an error; null for none.</summary>
    public static string? FindCause(RpcException error) =>
        error.Trailers.GetValue(CauseHeader) is { } cause ? Uri.UnescapeDataString(cause) : null;

    /// <summary>Returns whether the server has refused a read because the response would not fit into its memory.</summary>
    public static bool IsResponseTooLarge(Exception refusal) =>
        refusal.Message.StartsWith("coordination: the response is too large", StringComparison.Ordinal);

    /// <summary>Returns whether a member's memory for watches is used up, possibly by another client. Others can have some.</summary>
    public static bool IsOutOfWatchMemory(string detail) =>
        detail.StartsWith("coordination: this member has no memory for more watches", StringComparison.Ordinal);

    /// <summary>Returns whether the server does not accept the client's user. The caller checks whether a new token can help.</summary>
    public static bool IsAccessDenied(Status status) =>
        ErrorOf(status) is CoordinationError.Unauthenticated or CoordinationError.PermissionDenied;

    public static FailureKind KindOf(RpcException error) => KindOf(error.Status);

    public static FailureKind KindOf(Status status)
    {
        if (NotBegun.Contains(status.Detail) || status.Detail.StartsWith(IsWitness, StringComparison.Ordinal)
            || WasNeverSent(status.DebugException))
        {
            return FailureKind.NotDone;
        }

        return status.StatusCode switch
        {
            StatusCode.InvalidArgument or StatusCode.NotFound or StatusCode.AlreadyExists or StatusCode.PermissionDenied
                or StatusCode.FailedPrecondition or StatusCode.OutOfRange or StatusCode.Unimplemented or StatusCode.ResourceExhausted
                or StatusCode.Unauthenticated or StatusCode.DataLoss => FailureKind.Refused,
            StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded or StatusCode.Aborted => FailureKind.Interrupted,

            // A connection that breaks during a response is an internal error with a cause; an error of the server has none.
            _ => status.DebugException is null ? FailureKind.Faulted : FailureKind.Interrupted,
        };
    }

    /// <summary>Returns the exception for a request that the server refused, or that failed there.</summary>
    public static CoordinationException Refusal(Status status, Exception? cause)
    {
        var error = ErrorOf(status);
        return error switch
        {
            CoordinationError.Compacted => new CompactedException(null, status.Detail, cause),
            CoordinationError.LeaseNotFound => new LeaseNotFoundException(status.Detail, cause),
            CoordinationError.QuotaExceeded when !IsBudgetUsedUp(status) => new RequestRefusedException(
                error, $"{status.Detail}. Run 'coordctl doctor': it says which space is used up, and how to free it.", cause),
            _ => new RequestRefusedException(error, status.Detail, cause),
        };
    }

    private static bool IsBudgetUsedUp(Status status) =>
        status.StatusCode == StatusCode.ResourceExhausted && status.Detail.IndexOf(BudgetUsedUp, StringComparison.Ordinal) > 0;

    private static CoordinationError ErrorOf(Status status) => (status.StatusCode, status.Detail) switch
    {
        (_, "etcdserver: mvcc: required revision has been compacted") => CoordinationError.Compacted,
        (_, "etcdserver: mvcc: required revision is a future revision") => CoordinationError.FutureRevision,
        (_, "etcdserver: requested lease not found") => CoordinationError.LeaseNotFound,
        (_, "etcdserver: lease already exists") => CoordinationError.LeaseExists,
        (_, "etcdserver: mvcc: database space exceeded") => CoordinationError.QuotaExceeded,
        _ when IsBudgetUsedUp(status) => CoordinationError.QuotaExceeded,
        (_, PasswordRejected) => CoordinationError.Unauthenticated,
        _ when IsTokenRejected(status) => CoordinationError.Unauthenticated,
        (StatusCode.Unauthenticated, _) => CoordinationError.Unauthenticated,
        (StatusCode.PermissionDenied, _) => CoordinationError.PermissionDenied,
        (StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.ResourceExhausted, _) => CoordinationError.InvalidRequest,
        (StatusCode.FailedPrecondition or StatusCode.Unimplemented, _) => CoordinationError.NotSupported,
        _ => CoordinationError.Failed,
    };

    /// <summary>
    /// Returns whether the server ended a connection before its first frame. With TLS 1.3, a client learns only then that its certificate
    /// is missing or was rejected.
    /// </summary>
    private static bool IsHandshakeEnded(Exception origin, Exception failure) => origin switch
    {
        ObjectDisposedException { ObjectName: "System.Net.Security.SslStream" } => true,
        HttpRequestException => origin.Message.StartsWith(NotEstablished, StringComparison.Ordinal),
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } =>
            failure is HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse },
        _ => false,
    };

    private static bool WasNeverSent(Exception? cause)
    {
        for (; cause is not null; cause = cause.InnerException)
        {
            switch (cause)
            {
                // The connect timeout. The HTTP client has no other timeout.
                case TimeoutException:
                case HttpProtocolException { ErrorCode: RefusedStream }:
                case HttpRequestException
                {
                    HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                        or HttpRequestError.SecureConnectionError,
                }:
                    return true;
            }
        }

        return false;
    }
}
