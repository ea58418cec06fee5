using Coordination.Api.Gateway;
using Coordination.Partitioning.Memory;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Net.Http.Headers;

namespace Coordination.Api.Json;

/// <summary>Calls of methods by plain HTTP, in one dialect of JSON or another. Refusals are what gRPC's gateways make of them.</summary>
internal static class JsonCall
{
    private const string Json = "application/json";

    /// <summary>The client has left before it was answered, as proxies log it.</summary>
    private const int ClientClosedRequest = 499;

    /// <summary>Carries out a call of one message in and one out.</summary>
    public static Task AnswerAsync<TRequest, TResponse>(
        HttpContext http, JsonDialect dialect, MessageParser<TRequest> parser, Func<TRequest, Task<TResponse>> method)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        RefusingAsync(http, dialect, async () =>
        {
            var request = await dialect.ReadAsync(http, parser).ConfigureAwait(false);
            var call = CallMemory.Current;
            call?.OnWorking();
            var response = await method(request).ConfigureAwait(false);
            call?.HoldResponse((long)response.CalculateSize() * call.Copies);
            await WriteAsync(http, dialect.Encode(response), http.RequestAborted).ConfigureAwait(false);
        });

    /// <summary>
    /// Carries out a call with a stream of messages out: a line each, or an event each for clients that accept <c>text/event-stream</c>.
    /// </summary>
    public static Task StreamAsync<TRequest, TResponse>(
        HttpContext http, JsonDialect dialect, MessageParser<TRequest> parser,
        Func<TRequest, IServerStreamWriter<TResponse>, Task> method)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        RefusingAsync(http, dialect, async () =>
        {
            var request = await dialect.ReadAsync(http, parser).ConfigureAwait(false);
            using var stream = new JsonStream<TResponse>(http, dialect);
            var serving = method(request, stream);
            if (!serving.IsCompleted)
            {
                // Sends the headers immediately: an invalid request gets a status, and a valid one does not have to wait for its first
                // message. If the client has left, the method ends by that, and must end before the request does.
                await stream.BeginAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await stream.ServeAsync(serving).ConfigureAwait(false);
        });

    /// <summary>Carries out a call with streams of messages in and out.</summary>
    public static Task StreamAsync<TRequest, TResponse>(
        HttpContext http, MessageParser<TRequest> parser,
        Func<IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>, Task> method)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        RefusingAsync(http, EtcdJson.Instance, async () =>
        {
            var requests = new JsonMessages<TRequest>(http, parser);
            await using var disposal = requests.ConfigureAwait(false);
            using var stream = new JsonStream<TResponse>(http, EtcdJson.Instance);
            await stream.ServeAsync(method(requests, stream)).ConfigureAwait(false);
        });

    /// <summary>Answers with a refusal.</summary>
    /// <param name="http">The request.</param>
    /// <param name="dialect">How.</param>
    /// <param name="refusal">Why.</param>
    /// <param name="statusCode">Of HTTP; null for the one that goes with the refusal.</param>
    public static Task RefuseAsync(HttpContext http, JsonDialect dialect, Status refusal, int? statusCode = null)
    {
        refusal = dialect.Translate(refusal);
        http.Response.StatusCode = statusCode ?? StatusCodeOf(refusal.StatusCode);

        // Scripts in browsers send this header to ask for the password themselves. With a challenge, the browser would do it first.
        if (http.Response.StatusCode == StatusCodes.Status401Unauthorized && dialect.Challenge is { } challenge
            && !http.Request.Headers.ContainsKey(HeaderNames.XRequestedWith))
        {
            http.Response.Headers.WWWAuthenticate = challenge;
        }

        // Without the token of a client that has left: nothing is sent to it, and nothing thrown.
        return WriteAsync(http, dialect.Encode(refusal), CancellationToken.None);
    }

    /// <summary>Sends JSON as the whole response.</summary>
    public static Task WriteAsync(HttpContext http, ReadOnlyMemory<byte> json, CancellationToken cancellationToken)
    {
        http.Response.ContentType = Json;
        http.Response.ContentLength = json.Length;
        return http.Response.Body.WriteAsync(json, cancellationToken).AsTask();
    }

    private static async Task RefusingAsync(HttpContext http, JsonDialect dialect, Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            await RefuseAsync(http, dialect, refusal.Status).ConfigureAwait(false);
        }
        catch (BadHttpRequestException unreadable)
        {
            var isBusy = unreadable.StatusCode == StatusCodes.Status429TooManyRequests;
            var refusal = new Status(isBusy ? StatusCode.ResourceExhausted : StatusCode.InvalidArgument, $"body: {unreadable.Message}");
            await RefuseAsync(http, dialect, refusal, unreadable.StatusCode).ConfigureAwait(false);
        }
        catch (Exception left) when (http.RequestAborted.IsCancellationRequested && left is IOException or OperationCanceledException)
        {
            // The client has disconnected.
        }
    }

    private static int StatusCodeOf(StatusCode code) => code switch
    {
        StatusCode.OK => StatusCodes.Status200OK,
        StatusCode.Cancelled => ClientClosedRequest,
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists or StatusCode.Aborted => StatusCodes.Status409Conflict,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };
}
