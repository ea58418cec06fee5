using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>The idle connections to one instance. They have no buffers and no pending reads. Any thread.</summary>
internal sealed class ConnectionPool
{
    /// <summary>The number of sweeps that an unused connection, or an unused pool, survives.</summary>
    public const int IdleSweepsMax = 4;

    private readonly Lock _lock = new();
    private readonly List<(InstanceStream Connection, int Since)> _idle = [];
    private readonly EndPoint _endPoint;
    private readonly CoordinationProxyOptions _options;
    private int _sweeps;
    private int _lastUse;
    private bool _isClosed;

    public ConnectionPool(Uri address, CoordinationProxyOptions options)
    {
        _options = options;
        _endPoint = IPAddress.TryParse(address.IdnHost, out var numeric)
            ? new IPEndPoint(numeric, address.Port)
            : new DnsEndPoint(address.IdnHost, address.Port);
        var host = address.HostNameType == UriHostNameType.IPv6 ? address.Host : address.IdnHost;
        Authority = address.IsDefaultPort ? host : $"{host}:{address.Port}";
    }

    /// <summary>Gets the value of the <c>Host</c> header.</summary>
    public string Authority { get; }

    /// <summary>Gets a value that indicates whether it had an idle connection a moment ago.</summary>
    public bool HasIdle => _idle.Count > 0;

    /// <summary>Takes the connection that was used last, so that surplus ones expire.</summary>
    public InstanceStream? FindIdle()
    {
        lock (_lock)
        {
            _lastUse = _sweeps;
            if (_idle is not [.., var (connection, _)])
            {
                return null;
            }

            _idle.RemoveAt(_idle.Count - 1);
            return connection;
        }
    }

    /// <exception cref="HttpRequestException">No connection was made; with the same error as from HttpClient.</exception>
    public async ValueTask<InstanceStream> ConnectAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_options.ConnectTimeout);
        try
        {
            return await InstanceStream.ConnectAsync(
                _endPoint, _options.UpstreamSilenceTimeout, static (socket, places) => new InstanceStream(socket, places), limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unreachable(new SocketException((int)SocketError.TimedOut));
        }
        catch (SocketException failure)
        {
            throw Unreachable(failure);
        }
    }

    /// <summary>Keeps a connection whose response has ended.</summary>
    public void Return(InstanceStream connection)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _idle.Add((connection, _sweeps));
                return;
            }
        }

        connection.Dispose();
    }

    /// <summary>Closes connections that were idle for too long, or that the instance closed.</summary>
    /// <param name="isFinal">Whether to close all.</param>
    /// <returns>True if the pool keeps no connections from now on.</returns>
    public bool Sweep(bool isFinal)
    {
        lock (_lock)
        {
            _sweeps++;
            for (var i = _idle.Count - 1; i >= 0; i--)
            {
                var (connection, since) = _idle[i];
                if (isFinal || _sweeps - since > IdleSweepsMax || connection.Socket.Poll(0, SelectMode.SelectRead))
                {
                    _idle.RemoveAt(i);
                    connection.Dispose();
                }
            }

            return _isClosed |= isFinal || (_idle.Count == 0 && _sweeps - _lastUse > IdleSweepsMax);
        }
    }

    private HttpRequestException Unreachable(SocketException failure) => new(
        failure.SocketErrorCode is SocketError.HostNotFound or SocketError.TryAgain
            ? HttpRequestError.NameResolutionError
            : HttpRequestError.ConnectionError,
        $"{failure.Message} ({Authority})", failure);
}
