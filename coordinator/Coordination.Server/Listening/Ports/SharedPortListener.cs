using System.Net;
using System.Security.Authentication;
using System.Threading.Channels;
using Coordination.Api.Admission;
using Coordination.Server.Hosting;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening.Ports;

/// <summary>
/// A bound port. It accepts connections with Kestrel's socket transport, runs the TLS handshake if the client begins one, waits for the
/// first bytes, and passes the connections, unread, to the listener of their protocol or to the node's silo. The accept loop runs from <see
/// cref="Start"/> to <see cref="StopAsync"/>. Each connection has a task until a listener accepts it; until then the port owns the
/// connection.
/// </summary>
internal sealed partial class SharedPortListener : IAsyncDisposable
{
    private readonly IConnectionListener _socket;
    private readonly SharedPort _port;
    private readonly SilentConnections _silent;
    private readonly ConnectionLimit _limit;
    private readonly OverloadGate? _gate;
    private readonly ListeningMetrics _metrics;
    private readonly ILogger _logger;
    private readonly Dictionary<PortProtocol, Channel<ConnectionContext>> _handover = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private int _disposals;

    private SharedPortListener(
        IConnectionListener socket, SharedPort port, SharedPortLimits limits, TimeProvider time, ListeningMetrics metrics, ILogger logger)
    {
        _socket = socket;
        _port = port;
        _silent = new SilentConnections(limits, time);
        _limit = limits.Connections;
        _gate = limits.Gate;
        _metrics = metrics;
        _logger = logger;
        foreach (var protocol in (ReadOnlySpan<PortProtocol>)[PortProtocol.Http1, PortProtocol.Http2])
        {
            _handover[protocol] = Channel.CreateBounded<ConnectionContext>(limits.HandoverQueueMax);
        }

        _limit.AddPort(_silent);
        _accepting = AcceptAllAsync();
    }

    /// <summary>Gets the bound end point.</summary>
    public EndPoint EndPoint => _socket.EndPoint;

    /// <summary>Gets a value that indicates whether the port has stopped accepting connections.</summary>
    public bool IsStopping => _stopping.IsCancellationRequested;

    /// <summary>Starts to accept connections on a bound socket. The port owns the socket from then on.</summary>
    public static SharedPortListener Start(
        IConnectionListener socket, SharedPort port, SharedPortLimits limits, TimeProvider time, ListeningMetrics metrics,
        ILogger logger) =>
        new(socket, port, limits, time, metrics, logger);

    /// <summary>Returns the listener of one protocol.</summary>
    public LogicalListener Listen(PortProtocol protocol) => new(this, _handover[protocol].Reader);

    /// <summary>Waits until an HTTP connection waits for a listener, or the port has stopped.</summary>
    public Task WaitForHttpAsync() =>
        Task.WhenAny(_handover.Values.Select(static queue => queue.Reader.WaitToReadAsync(CancellationToken.None).AsTask()));

    /// <summary>
    /// Stops accepting connections and closes the silent ones. Connections in the queues can still be accepted; then the listeners end.
    /// Each listener of the port can call this at any time.
    /// </summary>
    public async Task StopAsync()
    {
        // Each step can run several times. It completes when its part has stopped, also for later callers.
        await _stopping.CancelAsync();
        await _socket.UnbindAsync();
        await _accepting;
        _limit.RemovePort(_silent);
        await _silent.DropAllAsync();
        CompleteQueues(error: null);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        try
        {
            await StopAsync();
        }
        finally
        {
            await ClosingSteps.RunAsync(
                [.. TakeQueued().Select(static connection => (Func<ValueTask>)connection.DisposeAsync), _socket.DisposeAsync]);
            _stopping.Dispose();
        }
    }

    private IEnumerable<ConnectionContext> TakeQueued()
    {
        foreach (var queue in _handover.Values)
        {
            while (queue.Reader.TryRead(out var connection))
            {
                yield return connection;
            }
        }
    }

    private async Task AcceptAllAsync()
    {
        try
        {
            // The transport returns null after it was unbound. Connections that fail do not end the loop.
            while (await _limit.AcceptAsync(_socket, _stopping.Token) is { } connection)
            {
                Route(connection);
            }
        }
        catch (Exception exception)
        {
            // The listeners pass the exception to Kestrel, which logs that it has stopped accepting connections.
            CompleteQueues(exception);
        }
    }

    private void Route(ConnectionContext connection)
    {
        try
        {
            var silent = _silent.Add(connection);
            _metrics.OnAccepted();
            _ = RouteAsync(silent);
        }
        catch (OutOfMemoryException)
        {
            // Only this connection ends. An application with a node may have memory again for the next one.
            connection.Abort();
        }
    }

    private void CompleteQueues(Exception? error)
    {
        foreach (var queue in _handover.Values)
        {
            queue.Writer.TryComplete(error);
        }
    }

    private async Task RouteAsync(SilentConnection silent)
    {
        DropReason? dropped = DropReason.ClientLeft;
        try
        {
            var protocol = await DetectAsync(silent);
            if (!silent.TryEndWait())
            {
                dropped = silent.DropReason;
            }
            else if (protocol is { } spoken)
            {
                _silent.OnWaitEnded(silent);
                dropped = await PassOnAsync(silent.Connection, spoken);
            }
        }
        catch (OperationCanceledException)
        {
            dropped = IsStopping ? DropReason.Stopping : silent.DropReason;
        }
        catch (AuthenticationException)
        {
            dropped = DropReason.Insecure;
        }
        catch (Exception)
        {
            // The client reset the connection, as many TCP health checks do, or broke its TLS session. There are different exceptions for
            // each way to do that, and all of them end only this connection.
        }
        finally
        {
            await EndRouteAsync(silent, dropped);
        }
    }

    /// <returns>The protocol, or null if the client closed the connection too early.</returns>
    /// <exception cref="AuthenticationException">The TLS handshake failed, or is missing.</exception>
    private async ValueTask<PortProtocol?> DetectAsync(SilentConnection silent)
    {
        var protocol = await FirstBytes.PeekAsync(silent.Connection.Transport.Input, silent.WaitToken);
        if (protocol == PortProtocol.Tls && _port.Tls is { } tls)
        {
            if (_gate?.TryEnter() == false)
            {
                using var closed = CancellationTokenSource.CreateLinkedTokenSource(silent.WaitToken, silent.Connection.ConnectionClosed);
                await _gate.WaitForHandshakeAsync(closed.Token);
            }

            silent.Connection = await tls.SecureAsync(silent.Connection, _port.ServesHttp2, silent.WaitToken);
            return await FirstBytes.PeekAsync(silent.Connection.Transport.Input, silent.WaitToken);
        }

        if (protocol is { } plain && !_port.ServesPlain)
        {
            await PlainRefusal.AnswerAsync(silent.Connection, plain, silent.WaitToken);
            _port.Tls?.OnPlainConnection(silent.Connection);
            throw new AuthenticationException("The port only serves TLS.");
        }

        return protocol;
    }

    /// <returns>Null if the connection has another owner now.</returns>
    private async ValueTask<DropReason?> PassOnAsync(ConnectionContext connection, PortProtocol spoken)
    {
        if (spoken == PortProtocol.Other && _port.TryHandOver is { } tryHandOver)
        {
            return tryHandOver(connection) ? null : DropReason.Refused;
        }

        if (spoken == PortProtocol.Other && _port.TryServeOrleans?.Invoke(connection) == true)
        {
            return null;
        }

        // Kestrel's HTTP/1.1 rejects other protocols with 400.
        var served = spoken == PortProtocol.Http2 && _port.ServesHttp2 ? spoken : PortProtocol.Http1;
        await _handover[served].Writer.WriteAsync(connection, _stopping.Token);
        return null;
    }

    private async Task EndRouteAsync(SilentConnection silent, DropReason? dropped)
    {
        try
        {
            if (dropped is { } reason)
            {
                await DropAsync(silent.Connection, reason);
            }
            else
            {
                _metrics.OnHandedOver();
            }
        }
        finally
        {
            // The port cannot stop while a connection is in the list.
            silent.Dispose();
            _silent.Remove(silent);
        }
    }

    private async Task DropAsync(ConnectionContext connection, DropReason reason)
    {
        Log.Dropped(_logger, connection.ConnectionId, reason);
        _metrics.OnDropped(reason);
        if (reason is not (DropReason.ClientLeft or DropReason.Insecure))
        {
            connection.Abort(new ConnectionAbortedException($"The connection was ended by the port: {reason}."));
        }

        await connection.DisposeAsync();
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 5001, Level = LogLevel.Debug,
            Message = "Connection {ConnectionId} was closed before its protocol was known: {Reason}")]
        public static partial void Dropped(ILogger logger, string connectionId, DropReason reason);
    }
}
