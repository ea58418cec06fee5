namespace Coordination.Partitioning.Memory;

/// <summary>
/// Counts HTTP/2 connections with all their memory, until they have ended. That is more than they reserve, which lets quiet ones have
/// watches. So they are limited in number, and their reads and writes share what they leave of the capacity. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class Http2Connections(TimeProvider time)
{
    /// <summary>The heap that a connection takes between calls, with a stream of renewals, a spare one and a buffer.</summary>
    public const int BytesEach = 48 << 10;

    /// <summary>This part can be added to the limit while idle connections are closing, so new clients need not wait for them.</summary>
    private const int ClosingPart = 8;

    /// <summary>Calls can always use this part of the capacity.</summary>
    private const int CallsPart = 16;

    private readonly Lock _lock = new();
    private readonly HashSet<IClientConnection> _all = [];
    private readonly ClientConnections _open = new(time);
    private long _connectionBytes;
    private long _callBytes;

    /// <summary>Adds a connection, and closes idle ones if necessary. Returns false if the limit is reached.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="capacity">The memory for all clients.</param>
    public bool TryAdd(IClientConnection connection, long capacity)
    {
        var countMax = capacity / BytesEach;
        lock (_lock)
        {
            if (_all.Count > countMax + (countMax / ClosingPart) || (_open.Count >= countMax && !_open.TryCloseIdle(countMax)))
            {
                return false;
            }

            _all.Add(connection);
            _open.Add(connection);
            Volatile.Write(ref _connectionBytes, (long)_all.Count * BytesEach);
            return true;
        }
    }

    public void OnClosing(IClientConnection connection) => _open.Remove(connection);

    /// <summary>Removes a connection that has ended, if it was added.</summary>
    public void Remove(IClientConnection connection)
    {
        lock (_lock)
        {
            _open.Remove(connection);
            _all.Remove(connection);
            Volatile.Write(ref _connectionBytes, (long)_all.Count * BytesEach);
        }
    }

    /// <summary>Returns whether the open connections leave enough memory for a call.</summary>
    public bool HasRoom(in Claim claim, long capacity) =>
        Volatile.Read(ref _callBytes) + claim.Bytes + claim.SparedBytes
        <= Math.Max(capacity / CallsPart, capacity - Volatile.Read(ref _connectionBytes));

    public void AddCallBytes(long bytes) => Interlocked.Add(ref _callBytes, bytes);
}
