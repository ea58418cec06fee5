using Coordination.Api.Calls;
using Coordination.Api.Gateway;
using Coordination.Api.Json;
using Coordination.Api.Unary;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>Gives each request outside of the fast path its <see cref="Ticket"/>, and counts both of its bodies.</summary>
internal static class HttpAdmission
{
    /// <summary>Returns the policy of the endpoint that routing has chosen.</summary>
    public static CallPolicy PolicyOf(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<CallPolicy>() ?? CallPolicies.Other;

    public static async Task ServeAsync(ClientMemory memory, OverloadGate gate, CallPolicy policy, HttpContext http, RequestDelegate next)
    {
        var isGrpc = http.Request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true
            && HttpProtocol.IsHttp2(http.Request.Protocol);
        using var call = new Ticket(memory, policy, isGrpc ? Entrance.Stream : Entrance.Http, http.Features);
        if (!call.TryOpen())
        {
            await RefuseAsync(http, isGrpc, EtcdErrors.TooManyRequests).ConfigureAwait(false);
            return;
        }

        call.Enter();
        var body = new ReservingReader(http.Request.BodyReader, call, isGrpc) { IsEscaped = policy.Payload == Payload.StoredText };
        http.Features.Set<IRequestBodyPipeFeature>(body);
        http.Request.Body = body.AsStream(leaveOpen: true);
        http.Features.Set<IHttpResponseBodyFeature>(new ReservingBody(http.Features.GetRequiredFeature<IHttpResponseBodyFeature>(), call));
        try
        {
            await call.WaitForTurnAsync(gate).ConfigureAwait(false);
            using var wait = policy.IsWaiting(http.Request) && policy.Wait is var (_, bytes) ? call.OpenWatch(bytes) : null;
            await next(http).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure.GetBaseException() is RefusedException refused && !http.Response.HasStarted)
        {
            ClientRefusals.SendCause(http.Features, refused.Refusal.Cause);
            await RefuseAsync(http, isGrpc, EtcdErrors.Of(refused.Refusal)).ConfigureAwait(false);
        }
        catch (RefusedException)
        {
            http.Abort();
        }
    }

    /// <summary>Raises the memory of the current response, for handlers that know only HTTP.</summary>
    /// <exception cref="BadHttpRequestException">It is not available.</exception>
    public static void ReserveResponse(long bytes)
    {
        try
        {
            CallMemory.Current?.HoldBuffer(bytes);
        }
        catch (RefusedException refused)
        {
            throw new BadHttpRequestException(refused.Refusal.Text, StatusCodes.Status503ServiceUnavailable, refused);
        }
    }

    /// <summary>Counts memory like that of a watch until the request ends, for the same handlers.</summary>
    /// <exception cref="BadHttpRequestException">It is not available.</exception>
    public static void ReserveWait(HttpContext http, long bytes)
    {
        try
        {
            if (CallMemory.Current is { } call)
            {
                http.Response.RegisterForDispose(call.OpenWatch(bytes));
            }
        }
        catch (RefusedException refused)
        {
            throw new BadHttpRequestException(refused.Refusal.Text, StatusCodes.Status429TooManyRequests, refused);
        }
    }

    private static Task RefuseAsync(HttpContext http, bool isGrpc, Status status)
    {
        if (isGrpc)
        {
            UnaryCall.Refuse(http.Features, status);
            return Task.CompletedTask;
        }

        // An idle connection would keep its memory.
        if (HttpProtocol.IsHttp11(http.Request.Protocol))
        {
            http.Response.Headers.Connection = "close";
        }

        http.Response.Headers.ContentEncoding = default;
        return JsonCall.RefuseAsync(
            http, EtcdJson.Instance, status, status.StatusCode == StatusCode.Unknown ? StatusCodes.Status429TooManyRequests : null);
    }
}
