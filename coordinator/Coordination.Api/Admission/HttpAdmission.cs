using System.Buffers;
using Coordination.Api.Gateway;
using Coordination.Api.Json;
using Coordination.Api.Unary;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>Gives each request outside of the fast path its <see cref="CallMemory"/>, and counts both of its bodies.</summary>
internal static class HttpAdmission
{
    /// <summary>The memory of a call that waits, without its watches.</summary>
    public const int WaitBytes = 8 << 10;

    /// <summary>The memory of a recipe that waits, with its watch. A watch that was refused later would let the recipe hang.</summary>
    public const int RecipeWaitBytes = 48 << 10;

    /// <summary>A value, and its base64 in a buffer that grows by doubling.</summary>
    private const int GatewayCopies = 5;

    /// <summary>The routes that store their requests as JSON.</summary>
    private static readonly SearchValues<string> RegistryPaths = SearchValues.Create(
        ["/v1/services/", "/v1/agent/", "/v1/catalog/", "/v1/session/", "/gray"], StringComparison.OrdinalIgnoreCase);

    public static async Task ServeAsync(ClientMemory memory, OverloadGate gate, HttpContext http, RequestDelegate next)
    {
        var isGrpc = http.Request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true
            && HttpProtocol.IsHttp2(http.Request.Protocol);
        var path = http.Request.Path.Value ?? string.Empty;
        var copies = path.StartsWith("/etcdserverpb.", StringComparison.Ordinal) ? CallMemory.BufferedCopies
            : path.StartsWith("/v3/kv/", StringComparison.Ordinal) ? GatewayCopies
            : HttpCallMemory.RecipeCopies;
        using var call = new HttpCallMemory(memory, copies, http.Features);
        if (!call.TryOpen(MemoryUse.Stream))
        {
            await RefuseAsync(http, isGrpc, EtcdErrors.TooManyRequests).ConfigureAwait(false);
            return;
        }

        call.Enter();
        var body = new ReservingReader(http.Request.BodyReader, call, isGrpc) { IsEscaped = path.AsSpan().ContainsAny(RegistryPaths) };
        http.Features.Set<IRequestBodyPipeFeature>(body);
        http.Request.Body = body.AsStream(leaveOpen: true);
        http.Features.Set<IHttpResponseBodyFeature>(new ReservingBody(http.Features.GetRequiredFeature<IHttpResponseBodyFeature>(), call));
        try
        {
            await gate.EnterAsync(http.Features).ConfigureAwait(false);

            // The waits of the v2 API, and the blocking queries of Consul's API.
            var query = http.Request.QueryString.HasValue ? http.Request.Query : QueryCollection.Empty;
            using var wait = query.ContainsKey("wait") && path.StartsWith("/v2/", StringComparison.OrdinalIgnoreCase)
                ? call.OpenWatch(RecipeWaitBytes)
                : query.ContainsKey("index") ? call.OpenWatch(WaitBytes) : null;
            await next(http).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure.GetBaseException() is RefusedException refused && !http.Response.HasStarted)
        {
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
