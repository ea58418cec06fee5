using System.Collections.Concurrent;

namespace Coordination.Partitioning.Memory;

/// <summary>
/// The connections of clients. Idle ones are the first to go when memory or files are short, because a client that needs one connects
/// again. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class ClientConnections(TimeProvider time)
{
    /// <summary>Idle connections can always have this part of a resource, so a flood of other work closes no ordinary ones.</summary>
    private const int KeptPart = 8;

    /// <summary>Each search closes this part of all possible connections, so its cost for each of them is constant.</summary>
    private const int ClosedPart = 32;

    /// <summary>The time without searches after one has found nothing. Otherwise each refusal would cost one.</summary>
    private static readonly TimeSpan SearchPause = TimeSpan.FromMilliseconds(100);

    /// <summary>A connection without a caller is closed first after this time. Until then, it can be that of a new client.</summary>
    private static readonly TimeSpan SignInTime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<IClientConnection, bool> _open = new();
    private long? _failedAt;

    public int Count => _open.Count;

    public void Add(IClientConnection connection) => _open[connection] = true;

    public void Remove(IClientConnection connection) => _open.TryRemove(connection, out _);

    /// <summary>Closes some of the connections that have been idle longest. Returns false if there are only a few.</summary>
    /// <param name="connectionsMax">The number of connections that would use up the resource.</param>
    public bool TryCloseIdle(long connectionsMax)
    {
        IClientConnection[] closed;
        lock (_lock)
        {
            if (_failedAt is { } failed && time.GetElapsedTime(failed) < SearchPause)
            {
                return false;
            }

            var idle = _open.Select(static each => (Connection: each.Key, each.Key.IdleSince))
                .Where(static each => each.IdleSince is not null).ToList();
            var count = (int)Math.Min(idle.Count - (connectionsMax / KeptPart) - 1, (connectionsMax / ClosedPart) + 1);
            var order = idle.OrderBy(each => each.Connection.HasCaller || time.GetElapsedTime(each.IdleSince!.Value) < SignInTime);
            closed = [.. order.ThenBy(static each => each.IdleSince).Take(count).Select(static each => each.Connection)];
            Array.ForEach(closed, Remove);
            _failedAt = closed.Length == 0 ? time.GetTimestamp() : null;
        }

        Array.ForEach(closed, static connection => connection.Close());
        return closed.Length > 0;
    }
}
