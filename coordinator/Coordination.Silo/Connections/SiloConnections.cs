using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Silo.Connections;

/// <summary>
/// Passes connections from other silos, or from clients, to the current silo of the node. The node's port accepts them, because it stays
/// open when a silo is replaced. Thread-safe; the port calls <see cref="TryHandOver"/>, and silos bind.
/// </summary>
public sealed class SiloConnections : IConnectionListenerFactory
{
    private SiloConnectionListener? _listener;

    /// <summary>Passes an unused connection to the silo, which then owns it.</summary>
    /// <returns>
    /// False if no silo is listening, or too many connections are waiting. The caller should then close the connection, and the other silo
    /// will retry.
    /// </returns>
    public bool TryHandOver(ConnectionContext connection) => Volatile.Read(ref _listener)?.TryAdd(connection) ?? false;

    /// <inheritdoc/>
    /// <remarks>
    /// The endpoint is only returned, since the port is bound elsewhere. The previous listener receives no further connections.
    /// </remarks>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var listener = new SiloConnectionListener(endpoint);
        Interlocked.Exchange(ref _listener, listener)?.Close();
        return ValueTask.FromResult<IConnectionListener>(listener);
    }
}
