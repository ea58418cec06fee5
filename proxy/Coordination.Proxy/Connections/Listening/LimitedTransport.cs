using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Coordination.Proxy;

/// <summary>
/// Kestrel's sockets with a limit for open connections. Further ones are closed before the next one is accepted, so that a crowd of clients
/// never takes more files than the limit allows. Thread-safe.
/// </summary>
internal sealed partial class LimitedTransport(SocketTransportFactory sockets, ConnectionPlaces places, ILogger logger)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>Makes the server of an application use it.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="places">The limit; null for that of all clients.</param>
    public static void AddTo(IServiceCollection services, ConnectionPlaces? places = null) =>
        services.AddSingleton<IConnectionListenerFactory>(provider => new LimitedTransport(
            ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider), places ?? ConnectionPlaces.Clients,
            provider.GetRequiredService<ILogger<LimitedTransport>>()));

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => sockets.CanBind(endpoint);

    /// <inheritdoc/>
    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), places, logger);

    [LoggerMessage(
        EventId = 7130, Level = LogLevel.Warning,
        Message = "refusing connections on {EndPoint}: {Connections} are open. Let the process open more files: LimitNOFILE= of systemd, "
            + "or ulimit -n")]
    private static partial void LogRefused(ILogger logger, EndPoint endPoint, int connections);

    private sealed class Listener(IConnectionListener socket, ConnectionPlaces places, ILogger logger) : IConnectionListener
    {
        private readonly LogThrottle _throttle = new(logger, TimeProvider.System);
        private readonly TaskCompletionSource _unbound = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <inheritdoc/>
        public EndPoint EndPoint => socket.EndPoint;

        /// <inheritdoc/>
        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            if (!SharedSockets.MayAccept.IsCompleted)
            {
                await Task.WhenAny(SharedSockets.MayAccept, _unbound.Task);
            }

            for (var refused = 0; await socket.AcceptAsync(cancellationToken) is { } connection; refused++)
            {
                if (places.TryEnter())
                {
                    connection.ConnectionClosed.UnsafeRegister(static places => ((ConnectionPlaces)places!).Leave(), places);
                    return connection;
                }

                // One line for a crowd.
                if (refused == 0 && _throttle.Allows())
                {
                    LogRefused(logger, EndPoint, places.Count);
                }

                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        /// <inheritdoc/>
        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            var unbinding = socket.UnbindAsync(cancellationToken);
            _unbound.TrySetResult();
            return unbinding;
        }

        /// <inheritdoc/>
        public ValueTask DisposeAsync() => socket.DisposeAsync();
    }
}
