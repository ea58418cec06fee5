using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Coordination.Discovery;

/// <summary>Offers the registry as lists over HTTP.</summary>
internal static partial class ListServer
{
    /// <summary>The port of addresses that are given without one.</summary>
    public const ushort PortDefault = 8601;

    private const int ConnectionsMax = 512;

    /// <summary>Starts a server, which runs until it is disposed.</summary>
    /// <param name="endPoints">The addresses to listen on.</param>
    /// <param name="source">The registry.</param>
    /// <param name="loggers">The factory of the server's loggers.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <param name="guard">Admits connections and requests; null to admit all.</param>
    /// <exception cref="IOException">An address cannot be used.</exception>
    public static async Task<PlainHttpServer> StartAsync(
        IReadOnlyList<IPEndPoint> endPoints, RegistrySource source, ILoggerFactory loggers, CancellationToken cancellationToken,
        HttpGuard? guard = null)
    {
        var server = await PlainHttpServer.StartAsync(
            "lists over HTTP", endPoints, new ListResponder(source).RespondAsync, SetLimits, loggers, cancellationToken, guard)
            .ConfigureAwait(false);
        var logger = loggers.CreateLogger(typeof(ListServer));
        foreach (var endPoint in server.EndPoints)
        {
            Log.Ready(logger, endPoint);
        }

        return server;
    }

    private static void SetLimits(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = ConnectionsMax;
        limits.MaxRequestBodySize = 0;
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7220, Level = LogLevel.Information, Message = "offering lists of services on http://{EndPoint}")]
        public static partial void Ready(ILogger logger, IPEndPoint endPoint);
    }
}
