using Grpc.Core;

namespace Coordination.Client;

/// <summary>Writes to the streams of calls, so that the callers only have to expect the exceptions of gRPC.</summary>
internal static class RequestStreams
{
    /// <summary>Writes a request. If the call has ended, the next read of its responses throws the reason.</summary>
    /// <exception cref="RpcException">The server closed the connection before it accepted the call.</exception>
    public static async Task SendAsync<T>(this IClientStreamWriter<T> stream, T request, CancellationToken cancellationToken)
    {
        try
        {
            await stream.WriteAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException aborted)
        {
            // The HTTP client may repeat the call on a new connection, without this request. A read would then wait for ever.
            throw new RpcException(new Status(StatusCode.Unavailable, CallFailure.NotAccepted, aborted));
        }
        catch (Exception broken) when (CallFailure.IsBrokenStream(broken))
        {
            // The read knows more: for example, that the server has rejected the token.
        }
    }
}
