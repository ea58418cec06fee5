using System.Net.Sockets;

namespace Coordination.Processes.Links;

/// <summary>A connection of one member to another, in both directions. Disposal resets it.</summary>
internal sealed class RelayedConnection(int from, int to, Socket dialed, Socket answered, LinkTable links) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private int _isDisposed;

    /// <summary>Returns whether the connection is between these two members, in either direction.</summary>
    public bool Joins(int one, int other) => (from, to) == (one, other) || (from, to) == (other, one);

    /// <summary>Forwards data until both directions have ended. Call it before other threads can dispose of the connection.</summary>
    public async Task Run()
    {
        // A disposed source has no token, and a reset can come before the pumps start.
        var stop = _stop.Token;
        await Task.Yield();
        await Task.WhenAll(
            new BytePump(dialed, answered, links[from, to]).Run(stop),
            new BytePump(answered, dialed, links[to, from]).Run(stop));
    }

    /// <summary>Closes both sockets immediately.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        _stop.Cancel();
        Reset(dialed);
        Reset(answered);
        _stop.Dispose();
    }

    private static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }

        socket.Dispose();
    }
}
