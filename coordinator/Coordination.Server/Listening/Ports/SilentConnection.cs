using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening.Ports;

/// <summary>A connection whose protocol is not known yet, and the timeout for its first bytes.</summary>
internal sealed class SilentConnection(ConnectionContext connection, TimeSpan patience, TimeProvider time) : IDisposable
{
    private const int Waiting = -1;
    private const int HasSpoken = -2;

    private readonly CancellationTokenSource _patience = new(patience, time);

    /// <summary>One of the two constants, or the <see cref="Ports.DropReason"/> of a dropped connection.</summary>
    private int _state = Waiting;

    public long AcceptedAt { get; init; }

    /// <summary>Gets or sets the connection. The TLS handshake replaces it.</summary>
    public ConnectionContext Connection { get; set; } = connection;

    /// <summary>Gets the token that is cancelled when the wait ends.</summary>
    public CancellationToken WaitToken => _patience.Token;

    /// <summary>Gets the reason why the wait was cancelled.</summary>
    public DropReason DropReason => Volatile.Read(ref _state) is int state and >= 0 ? (DropReason)state : DropReason.Silent;

    /// <summary>Cancels the wait, unless the client has sent its first bytes.</summary>
    public void Drop(DropReason reason)
    {
        // Only the thread that changes the state first uses the token source afterwards.
        if (Interlocked.CompareExchange(ref _state, (int)reason, Waiting) == Waiting)
        {
            _patience.Cancel();
        }
    }

    /// <summary>Ends the wait because the client has sent its first bytes. Returns false if the connection was dropped before.</summary>
    public bool TryEndWait()
    {
        if (Interlocked.CompareExchange(ref _state, HasSpoken, Waiting) != Waiting)
        {
            return false;
        }

        _patience.Dispose();
        return true;
    }

    /// <summary>Ends the wait, if it is still pending.</summary>
    public void Dispose() => TryEndWait();
}
