using System.Collections.Concurrent;
using Coordination.Partitioning.Memory;
using Coordination.Server.Hosting;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening.Ports;

/// <summary>
/// Limits the open connections of the ports that share it. Without a limit, clients could take all files that the process may open, and it
/// would end when it needs one. Thread-safe.
/// </summary>
/// <param name="connectionsMax">The maximum number of connections. Further ones wait in the system's queue.</param>
internal sealed class ConnectionLimit(int connectionsMax)
{
    /// <summary>The least number of files that the node can open after its start, as in etcd.</summary>
    private const int ReservedFilesMin = 150;

    /// <summary>The part of the files that the node can open after its start. The store keeps all its files open.</summary>
    private const int ReservedPart = 4;

    /// <summary>The time between two searches for idle connections while the limit is reached.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<SilentConnections, bool> _ports = new();
    private int _open;
    private TaskCompletionSource? _released;

    /// <summary>Gets or sets the connections of which idle ones make room for new ones; null for none.</summary>
    public ClientConnections? Closable { get; set; }

    private static int ReservedFiles => Math.Max(ReservedFilesMin, ProcessFiles.FindMax() / ReservedPart);

    /// <summary>Returns the limit for clients of this process.</summary>
    public static ConnectionLimit ForClients() => new(Math.Max(1, ProcessFiles.FindMax() - ProcessFiles.CountOpen() - ReservedFiles));

    /// <summary>Returns the limit for other members, which are connected even if clients have reached theirs.</summary>
    public static ConnectionLimit ForMembers() => new(ReservedFiles / 2);

    /// <summary>Adds a port, whose silent connections are closed first when the limit is reached.</summary>
    public void AddPort(SilentConnections port) => _ports[port] = true;

    public void RemovePort(SilentConnections port) => _ports.TryRemove(port, out _);

    /// <summary>Accepts a connection once there are fewer than the limit, and counts it until it is closed.</summary>
    /// <returns>Null if the port is stopping.</returns>
    public async ValueTask<ConnectionContext?> AcceptAsync(IConnectionListener listener, CancellationToken stopping)
    {
        if (!await TryReserveAsync(stopping))
        {
            return null;
        }

        ConnectionContext? connection = null;
        try
        {
            connection = await listener.AcceptAsync(CancellationToken.None);
            return connection;
        }
        finally
        {
            if (connection is null)
            {
                Release();
            }
            else
            {
                connection.ConnectionClosed.UnsafeRegister(static limit => ((ConnectionLimit)limit!).Release(), this);
            }
        }
    }

    private async ValueTask<bool> TryReserveAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            Task released;
            lock (_lock)
            {
                if (_open < connectionsMax)
                {
                    _open++;
                    return true;
                }

                _released ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                released = _released.Task;
            }

            if (!_ports.Any(static port => port.Key.TryDropOldest()))
            {
                Closable?.TryCloseIdle(connectionsMax);
            }

            await released.WaitAsync(SearchInterval, TimeProvider.System, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    private void Release()
    {
        TaskCompletionSource? released;
        lock (_lock)
        {
            _open--;
            released = _released;
            _released = null;
        }

        released?.SetResult();
    }
}
