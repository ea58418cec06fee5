using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Silo.Gateway;

/// <summary>The gateway of an application's silo, whose clients can call all grains.</summary>
public static class ApplicationGateway
{
    /// <summary>Closes the connection of a client that calls in the name of a silo or grain, so call filters can trust senders.</summary>
    public static void CheckSenders(ISiloBuilder silo)
    {
        ArgumentNullException.ThrowIfNull(silo);

        // After the application's middleware, which can decrypt the connection.
        silo.Services.AddOptions<SiloConnectionOptions>()
            .PostConfigure<IOptions<SiloMessagingOptions>, IOptions<ClusterOptions>, ILogger<GatewayGuard>>(
                static (connections, limits, cluster, logger) =>
                {
                    var messages = new ClientMessages(gateway: null, limits.Value.MaxMessageBodySize)
                    {
                        HeaderBytesMax = limits.Value.MaxMessageHeaderSize,
                        ClusterId = cluster.Value.ClusterId,
                    };
                    var guard = new GatewayGuard(messages, logger);
                    connections.ConfigureGatewayInboundConnection(
                        inbound => inbound.Use(next => connection => guard.ServeAsync(connection, next)));
                });
    }
}
