using System.Diagnostics.Metrics;
using System.Net;
using Coordination.Server.Elastic;
using Coordination.Server.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Orleans.Embedded;

/// <summary>The connection with which an Orleans client reads the membership from the members of the store.</summary>
internal sealed class GatewayStore : IAsyncDisposable, IDisposable
{
    private readonly RemoteCluster _cluster;

    public GatewayStore(EmbeddedClusteringOptions options, ILoggerFactory loggers, IMeterFactory meters)
    {
        _cluster = new RemoteCluster(SeedList.Of(options.Seeds, options.FindSeeds), options.Tls, loggers, meters);
        _cluster.Members.Succession = new ClusterSuccession();
        Client = new NodeCalls { Fallback = _cluster.Calls }.CreateClient(loggers, static () => IPAddress.Loopback);
    }

    /// <summary>Gets a client that can only read and write keys.</summary>
    public CoordinationClient Client { get; }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    /// <inheritdoc/>
    public void Dispose() => Blocking.Wait(() => DisposeAsync().AsTask());
}
