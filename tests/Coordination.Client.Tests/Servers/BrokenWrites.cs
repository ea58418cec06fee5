using Grpc.Core.Interceptors;

namespace Coordination.Client.Tests.Servers;

/// <summary>
/// Breaks streams while their first message is written, as a broken connection does. The write throws an exception of the transport. In
/// every second stream, the server has closed the connection before it accepted the call, and a read would never return. In the others, a
/// read throws the exception of gRPC. Broken streams never reach a server. Streams work until the test sets a number.
/// </summary>
internal sealed class BrokenWrites : Interceptor
{
    private int _left;

    /// <summary>Gets or sets the number of further streams to break.</summary>
    public int Left
    {
        get => Volatile.Read(ref _left);
        set => Volatile.Write(ref _left, value);
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (Left == 0)
        {
            return continuation(context);
        }

        var isAccepted = Interlocked.Decrement(ref _left) % 2 == 0;
        return new AsyncDuplexStreamingCall<TRequest, TResponse>(
            new Writer<TRequest>(isAccepted), new Reader<TResponse>(isAccepted), Task.FromResult(Metadata.Empty),
            () => Status.DefaultCancelled, () => Metadata.Empty, () => { });
    }

    private sealed class Writer<T>(bool isAccepted) : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => Task.FromException(
            isAccepted ? new IOException("The connection broke during the write.") : new HttpRequestException("The request was aborted."));

        public Task WriteAsync(T message, CancellationToken cancellationToken) => WriteAsync(message);

        public Task CompleteAsync() => Task.CompletedTask;
    }

    private sealed class Reader<T>(bool isAccepted) : IAsyncStreamReader<T>
    {
        public T Current => throw new InvalidOperationException("Nothing was read.");

        public Task<bool> MoveNext(CancellationToken cancellationToken) => isAccepted
            ? Task.FromException<bool>(new RpcException(new Status(StatusCode.Unavailable, "The connection broke.")))
            : new TaskCompletionSource<bool>().Task.WaitAsync(cancellationToken);
    }
}
