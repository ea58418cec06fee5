using System.Diagnostics;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Client;

/// <summary>
/// The connection that the calls to an endpoint share. It is replaced when it has only failed for a while: the address can be a balancer
/// that hides a frozen or isolated member, or a NAT gateway can have dropped its state. Calls on the old connection continue, because its
/// server may only be slow. Thread-safe.
/// </summary>
/// <param name="url">The URL of requests.</param>
/// <param name="createHandler">Creates the handler of a connection.</param>
/// <param name="patience">How long a connection can fail. Otherwise all clients would connect again during each election.</param>
internal sealed class SharedChannel(Uri url, Func<HttpMessageHandler> createHandler, TimeSpan patience) : CallInvoker, IDisposable
{
    /// <summary>The time in which a call that has chosen a connection begins.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    /// <summary>The replaced connections that have streams.</summary>
    private readonly List<Connection> _replaced = [];
    private volatile Connection _current = new(url, createHandler());
    private bool _isDisposed;

    public static GrpcChannel Open(Uri url, HttpMessageHandler handler) => GrpcChannel.ForAddress(url, new GrpcChannelOptions
    {
        HttpHandler = handler,
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,
        MaxSendMessageSize = null,
        MaxRetryAttempts = null,
    });

    /// <summary>Called when a call has got a response that needed a leader.</summary>
    public void OnServed()
    {
        if (_current is { IsFailing: true } current)
        {
            current.IsFailing = false;
        }
    }

    /// <summary>Called when the endpoint has failed. It does not block, because the next call connects.</summary>
    /// <param name="duration">How long the caller has waited. A call from before a replacement says nothing about it.</param>
    public void OnFailure(TimeSpan duration)
    {
        lock (_lock)
        {
            var (current, age) = (_current, Stopwatch.GetElapsedTime(_current.CreatedAt));

            // The call that has caused the replacement began a moment before it.
            if (duration <= age + (patience / 4))
            {
                current.FailsSince = current.IsFailing ? current.FailsSince : age - duration;
                current.IsFailing = true;
                current.IsSpent |= age - current.FailsSince >= patience;
            }
        }
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Choose().Calls.BlockingUnaryCall(method, host, options, request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Choose().Calls.AsyncUnaryCall(method, host, options, request);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var connection = Choose();
        var call = connection.Calls.AsyncServerStreamingCall(method, host, options, request);
        var end = Add(connection, call);
        return new(call.ResponseStream, _ => call.ResponseHeadersAsync, _ => call.GetStatus(), _ => call.GetTrailers(), _ => end(), call);
    }

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        throw new NotSupportedException($"The protocol has no method with a stream of requests and one response, such as {method.Name}.");

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var connection = Choose();
        var call = connection.Calls.AsyncDuplexStreamingCall<TRequest, TResponse>(method, host, options);
        var end = Add(connection, call);
        return new(
            call.RequestStream, call.ResponseStream, _ => call.ResponseHeadersAsync, _ => call.GetStatus(), _ => call.GetTrailers(),
            _ => end(), call);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Connection[] all;
        lock (_lock)
        {
            (_isDisposed, all) = (true, [_current, .. _replaced]);
        }

        Array.ForEach(all, static connection => connection.Channel.Dispose());
    }

    private Connection Choose()
    {
        if (_current is { IsSpent: false } usable)
        {
            return usable;
        }

        lock (_lock)
        {
            if (_current.IsSpent && !_isDisposed)
            {
                var (spent, next) = (_current, new Connection(url, createHandler()));
                _replaced.Add(spent);
                _current = next;
                _ = RetireAsync(spent);
            }

            return _current;
        }
    }

    private async Task RetireAsync(Connection connection)
    {
        await Task.Delay(StartTime, TimeProvider.System).ConfigureAwait(false);
        Release(connection);
    }

    /// <summary>Keeps a connection for a stream. Returns the action that disposes the stream.</summary>
    private Action Add(Connection connection, IDisposable stream)
    {
        lock (_lock)
        {
            connection.Users++;
        }

        var disposals = 0;
        return () =>
        {
            stream.Dispose();
            if (Interlocked.Increment(ref disposals) == 1)
            {
                Release(connection);
            }
        };
    }

    /// <summary>A disposed handler completes its calls, and then closes. But it sends no pings, which streams need.</summary>
    private void Release(Connection connection)
    {
        lock (_lock)
        {
            if (--connection.Users > 0)
            {
                return;
            }

            _replaced.Remove(connection);
        }

        connection.Handler.Dispose();
    }

    private sealed class Connection
    {
        public Connection(Uri url, HttpMessageHandler handler)
        {
            (Handler, Channel) = (handler, Open(url, handler));
            Calls = Channel.CreateCallInvoker();
        }

        public HttpMessageHandler Handler { get; }

        public GrpcChannel Channel { get; }

        public CallInvoker Calls { get; }

        public long CreatedAt { get; } = Stopwatch.GetTimestamp();

        /// <summary>Gets or sets the number of its streams, plus one while new calls can choose it.</summary>
        public int Users { get; set; } = 1;

        public bool IsFailing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>Gets or sets its age when the first call of the current failures began.</summary>
        public TimeSpan FailsSince { get; set; }

        public bool IsSpent { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }
}
