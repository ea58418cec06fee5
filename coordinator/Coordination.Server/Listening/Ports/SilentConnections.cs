using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening.Ports;

/// <summary>
/// The connections of a port that no listener has accepted yet. Limits the number of silent ones by dropping the oldest, and lets the port
/// wait for the last connection when it stops. Thread-safe.
/// </summary>
internal sealed class SilentConnections(SharedPortLimits limits, TimeProvider time)
{
    /// <summary>A younger connection is probably still in its handshake.</summary>
    private static readonly TimeSpan DroppableAge = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    /// <summary>The silent connections that have not been dropped, the oldest first.</summary>
    private readonly LinkedList<SilentConnection> _silent = new();

    private readonly Dictionary<SilentConnection, LinkedListNode<SilentConnection>> _positions = [];

    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _count;
    private bool _isClosed;

    /// <summary>Adds a new connection, which stays until <see cref="Remove"/>.</summary>
    public SilentConnection Add(ConnectionContext connection)
    {
        var added = new SilentConnection(connection, limits.FirstBytesTimeout, time) { AcceptedAt = time.GetTimestamp() };
        var position = new LinkedListNode<SilentConnection>(added);
        SilentConnection? crowdedOut = null;
        lock (_lock)
        {
            // Only the first step can fail. The port could not stop if it counted a connection that nobody removes.
            _positions.Add(added, position);
            _silent.AddLast(position);
            _count++;
            if (_silent.Count > limits.SilentConnectionsMax && _silent.First is { } longest)
            {
                crowdedOut = longest.Value;
                ForgetLocked(crowdedOut);
            }
        }

        crowdedOut?.Drop(DropReason.Crowded);
        return added;
    }

    /// <summary>Frees a file for a new connection. Returns false if no connection has been silent for long enough.</summary>
    public bool TryDropOldest()
    {
        SilentConnection? oldest;
        lock (_lock)
        {
            oldest = _silent.First?.Value;
            if (oldest is null || time.GetElapsedTime(oldest.AcceptedAt) < DroppableAge)
            {
                return false;
            }

            ForgetLocked(oldest);
        }

        oldest.Drop(DropReason.Crowded);
        return true;
    }

    /// <summary>
    /// Called when the client has sent its first bytes or was dropped. The connection still counts until <see cref="Remove"/>.
    /// </summary>
    public void OnWaitEnded(SilentConnection connection)
    {
        lock (_lock)
        {
            ForgetLocked(connection);
        }
    }

    /// <summary>Removes a connection that was passed on or closed.</summary>
    public void Remove(SilentConnection connection)
    {
        lock (_lock)
        {
            ForgetLocked(connection);
            _count--;
            CompleteIfEmptyLocked();
        }
    }

    /// <summary>Drops all silent connections, and completes when no connection is left. Do not add connections afterwards.</summary>
    public Task DropAllAsync()
    {
        SilentConnection[] dropped;
        lock (_lock)
        {
            _isClosed = true;
            dropped = [.. _silent];
            _silent.Clear();
            _positions.Clear();
            CompleteIfEmptyLocked();
        }

        foreach (var connection in dropped)
        {
            connection.Drop(DropReason.Stopping);
        }

        return _empty.Task;
    }

    private void ForgetLocked(SilentConnection connection)
    {
        if (_positions.Remove(connection, out var position))
        {
            _silent.Remove(position);
        }
    }

    private void CompleteIfEmptyLocked()
    {
        if (_isClosed && _count == 0)
        {
            _empty.TrySetResult();
        }
    }
}
