using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>
/// Accepts connections on one port and forwards each to a target, without interpreting the data. One loop accepts; each connection has its
/// own task, which is tracked until it ends.
/// </summary>
internal sealed partial class TcpRelay(
    RelayListener listener, ITargetSource targets, TcpMetrics metrics, TimeProvider time, ILogger logger, ILogger accessLog) : IDisposable
{
    /// <summary>The maximum number of connections; further ones wait in the system's backlog.</summary>
    public const int ConnectionsMax = 20_000;

    /// <summary>The pause after the system could not accept a connection, for example because no file descriptors are left.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly KeyValuePair<string, object?> _label = TcpMetrics.Label(listener);
    private readonly LogThrottle _throttle = new(logger, time);
    private readonly TargetConnector _connector = new(listener, targets, time, logger);
    private readonly SemaphoreSlim _places = new(ConnectionsMax);
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Cancelled after the drain time: closes all connections, including those that are being established.</summary>
    private readonly CancellationTokenSource _closing = new();

    /// <summary>Completes when the accept loop and all connections have ended; <see cref="_running"/> counts them.</summary>
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Socket? _socket;
    private int _running;
    private int _relayed;
    private bool _isDisposed;

    /// <summary>Gets the settings of the port.</summary>
    public RelayListener Listener => listener;

    /// <summary>Gets the address with the actual port.</summary>
    public IPEndPoint EndPoint { get; private set; } = listener.EndPoint;

    /// <summary>Gets the number of open connections.</summary>
    public int Connections => Volatile.Read(ref _relayed);

    /// <summary>Starts listening.</summary>
    /// <exception cref="IOException">The port is not available.</exception>
    public void Start()
    {
        Socket? socket = null;
        try
        {
            socket = SharedSockets.BindTcp(EndPoint);
            socket.Listen();
        }
        catch (SocketException refused)
        {
            socket?.Dispose();
            throw new IOException($"{EndPoint} for {listener.Purpose}: {refused.Message}.", refused);
        }

        _socket = socket;
        EndPoint = (IPEndPoint)socket.LocalEndPoint!;
        _running = 1;
        _ = AcceptAsync(socket);
        Log.Listening(logger, EndPoint, listener.Purpose);
    }

    /// <summary>Stops accepting connections.</summary>
    public void StopAccepting()
    {
        _stopping.Cancel();
        _socket?.Dispose();
    }

    /// <summary>Waits until all connections have ended, and closes the remaining ones when it is cancelled.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        if (_socket is null)
        {
            return;
        }

        StopAccepting();
        await _ended.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Connections > 0)
        {
            Log.Closed(logger, Connections, listener.Purpose);
        }

        await _closing.CancelAsync();
        await _ended.Task;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        StopAccepting();
        _stopping.Dispose();
        _closing.Dispose();
        _places.Dispose();
    }

    private async Task AcceptAsync(Socket socket)
    {
        try
        {
            await SharedSockets.MayAccept.WaitAsync(_stopping.Token);
            while (!_stopping.IsCancellationRequested)
            {
                await _places.WaitAsync(_stopping.Token);
                var client = await AcceptOneAsync(socket);
                if (!ConnectionPlaces.TryEnterPair())
                {
                    metrics.OnRefused(_label);
                    targets.Report(RelayOutcome.LimitReached);
                    RelayedConnection.Reset(client);
                    _places.Release();
                    continue;
                }

                Interlocked.Increment(ref _running);
                _ = ServeAsync(client);
            }
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // Only stopping ends this loop: AcceptOneAsync handles all other errors.
        }
        finally
        {
            Leave();
        }
    }

    private async Task<Socket> AcceptOneAsync(Socket socket)
    {
        while (true)
        {
            try
            {
                return await socket.AcceptAsync(_stopping.Token);
            }
            catch (SocketException failure) when (!_stopping.IsCancellationRequested)
            {
                if (_throttle.Allows())
                {
                    Log.CannotAccept(logger, EndPoint, failure.Message);
                }

                await Task.Delay(AcceptPause, time, _stopping.Token);
            }
        }
    }

    /// <summary>Handles a connection from start to end. An error only affects this connection.</summary>
    private async Task ServeAsync(Socket client)
    {
        try
        {
            // Return to the accept loop immediately.
            await Task.Yield();
            TargetConnector.Prepare(client);
            if (await FindAddressesAsync(client) is { } addresses
                && await _connector.ConnectAsync(addresses.Source.Address, addresses, _closing.Token) is var (target, socket))
            {
                using (socket)
                {
                    await RelayAsync(client, addresses.Source.Address, target, socket);
                }
            }
            else
            {
                metrics.OnRefused(_label);
                RelayedConnection.Reset(client);
            }
        }
        catch (Exception failure)
        {
            Log.Failed(logger, failure, listener.Purpose);
            client.Dispose();
        }
        finally
        {
            ConnectionPlaces.LeavePair();
            _places.Release();
            Leave();
        }
    }

    /// <summary>Returns the addresses of the client's connection; null if a required PROXY header is missing or invalid.</summary>
    private async ValueTask<ProxyHeader?> FindAddressesAsync(Socket client)
    {
        var addresses = new ProxyHeader((IPEndPoint)client.RemoteEndPoint!, (IPEndPoint)client.LocalEndPoint!);
        if (listener.ProxyHeaders is not { } receiver || !receiver.IsRequired(addresses))
        {
            return addresses;
        }

        await using var stream = new NetworkStream(client, ownsSocket: false);
        return await receiver.ReceiveAsync(stream, addresses, _closing.Token);
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _ended.TrySetResult();
        }
    }

    private async Task RelayAsync(Socket client, IPAddress address, IRelayTarget target, Socket socket)
    {
        using var connection = new RelayedConnection(
            client, socket, listener.IdleMax, time, (direction, count) => metrics.OnBytes(_label, direction, count), target.FailureToken);
        using var registration = _closing.Token.UnsafeRegister(static connection => ((RelayedConnection)connection!).Abort(), connection);
        Interlocked.Increment(ref _relayed);
        target.Connections.Add();
        metrics.OnBegun(_label);
        var begin = time.GetTimestamp();
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            metrics.OnEnded(_label);
            target.Connections.Remove();
            Interlocked.Decrement(ref _relayed);
            if (accessLog.IsEnabled(LogLevel.Information))
            {
                var elapsed = time.GetElapsedTime(begin).TotalMilliseconds;
                Log.Connection(
                    accessLog, address, connection.BytesIn, connection.BytesOut, elapsed, listener.Purpose, target.Name);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7100, Level = LogLevel.Information, Message = "forwarding TCP connections on {EndPoint} to {Purpose}")]
        public static partial void Listening(ILogger logger, IPEndPoint endPoint, string purpose);

        [LoggerMessage(EventId = 7101, Level = LogLevel.Warning, Message = "cannot accept connections on {EndPoint}: {Reason}")]
        public static partial void CannotAccept(ILogger logger, IPEndPoint endPoint, string reason);

        [LoggerMessage(
            EventId = 7104, Level = LogLevel.Information,
            Message = "closed {Connections} connections to {Purpose} that were still open after the drain time")]
        public static partial void Closed(ILogger logger, int connections, string purpose);

        [LoggerMessage(
            EventId = 7106, Level = LogLevel.Information,
            Message = "TCP {Client} {BytesIn} bytes in {BytesOut} out {Milliseconds:F1}ms service {Purpose} instance {Target}")]
        public static partial void Connection(
            ILogger logger, IPAddress client, long bytesIn, long bytesOut, double milliseconds, string purpose, string target);

        [LoggerMessage(EventId = 7105, Level = LogLevel.Error, Message = "a connection to {Purpose} failed unexpectedly")]
        public static partial void Failed(ILogger logger, Exception failure, string purpose);
    }
}
