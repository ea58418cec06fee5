using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Fixtures;

/// <summary>A TCP relay to a server. The test can break its connections, and block new ones for a while.</summary>
public sealed class BreakableRelay : IAsyncDisposable
{
    private readonly Uri _server;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<Socket, bool> _open = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _pumps = [];
    private Task _accepting = Task.CompletedTask;
    private volatile bool _isCut;
    private long _delivered;

    private BreakableRelay(Uri server) => _server = server;

    /// <summary>Gets the URL of the relay.</summary>
    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>Gets the number of bytes that were sent to clients.</summary>
    public long Delivered => Interlocked.Read(ref _delivered);

    /// <summary>Gets or sets a function that takes the time which a slow link needs for some bytes; null for none.</summary>
    public Func<int, CancellationToken, Task>? Transmit { get; set; }

    public static BreakableRelay Start(string url)
    {
        var relay = new BreakableRelay(new Uri(url));
        relay._listener.Start();
        relay._accepting = relay.Accept();
        return relay;
    }

    public void Cut()
    {
        _isCut = true;
        foreach (var socket in _open.Keys)
        {
            socket.Close(timeout: 0);
        }
    }

    /// <summary>Drops all further bytes of the open connections, as a NAT gateway that has lost its state.</summary>
    public void Silence()
    {
        foreach (var socket in _open.Keys)
        {
            _open[socket] = false;
        }
    }

    public void Mend() => _isCut = false;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Cut();
        _listener.Dispose();
        await _accepting;
        await Task.WhenAll(_pumps);
        _stop.Dispose();
    }

    private async Task Accept()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var client = await _listener.AcceptSocketAsync(_stop.Token);
                var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
                (_open[client], _open[server]) = (true, true);
                if (_isCut)
                {
                    client.Close(timeout: 0);
                    continue;
                }

                await server.ConnectAsync(_server.Host, _server.Port, _stop.Token);
                _pumps.Add(Pump(client, server, _ => { }));
                _pumps.Add(Pump(server, client, count => Interlocked.Add(ref _delivered, count)));
            }
            catch (Exception end) when (end is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                // The relay or the connection has ended.
            }
        }
    }

    private async Task Pump(Socket from, Socket to, Action<int> tell)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and var count)
            {
                for (var sent = 0; sent < count && _open[from];)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, count - sent), _stop.Token);
                }

                tell(count);
                await (Transmit?.Invoke(count, _stop.Token) ?? Task.CompletedTask);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The connection was closed on purpose.
        }

        from.Close(timeout: 0);
        to.Close(timeout: 0);
    }
}
