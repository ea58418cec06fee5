using Coordination.Client;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Api.V2;

/// <summary>Translates refusals of the v3 services into errors of the v2 API.</summary>
internal static class V2Refusals
{
    /// <summary>Returns the error for an exception; null if the exception is no refusal.</summary>
    public static V2Error? Find(Exception failure) => failure switch
    {
        RpcException refusal => Of(refusal.Status),
        CoordinationException { InnerException: RpcException refusal } => Of(refusal.Status),
        CoordinationException => V2Error.Internal(EtcdErrors.TimedOut.Detail),
        BadHttpRequestException unreadable => V2Error.InvalidForm(Describe(unreadable)),
        _ => null,
    };

    /// <summary>Returns why the body of a request cannot be read.</summary>
    public static string Describe(BadHttpRequestException unreadable) =>
        unreadable.StatusCode == StatusCodes.Status413PayloadTooLarge ? EtcdErrors.RequestTooLarge.Detail : unreadable.Message;

    /// <summary>Returns whether a refusal is about the user of the request.</summary>
    public static bool IsAboutUser(Status refusal) =>
        refusal.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied
        || refusal.Detail == EtcdErrors.UserNameEmpty.Detail || refusal.Detail == EtcdErrors.AuthFailed.Detail;

    private static V2Error Of(Status refusal) => IsAboutUser(refusal) ? V2Error.NotPermitted : V2Error.Internal(refusal.Detail);
}
