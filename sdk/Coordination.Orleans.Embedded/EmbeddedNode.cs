using System.Net;
using Coordination.Server;
using Coordination.Server.Hosting;
using Coordination.Silo.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// The node in the process of an application. It starts before the silo, which needs the membership, and stops after it. If the node cannot
/// continue, the application stops.
/// </summary>
internal sealed partial class EmbeddedNode : IHostedLifecycleService, IAsyncDisposable
{
    /// <summary>The time that a stopping node waits for the silos of other processes that stop, too.</summary>
    private static readonly TimeSpan OtherSilosWaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly EmbeddedCoordinationOptions _options;
    private readonly IServiceProvider _services;
    private readonly ILoggerFactory _loggers;
    private readonly NodeCalls _calls = new();
    private CoordinatorNode? _node;

    public EmbeddedNode(EmbeddedCoordinationOptions options, IServiceProvider services, ILoggerFactory loggers)
    {
        _options = options;
        _services = services;
        _loggers = loggers;
        Client = _calls.CreateClient(loggers, GetOwnAddress);
    }

    /// <summary>
    /// Gets the client of the node. Its calls wait until the node has started. It has no connections, so only the container disposes it, if
    /// the application uses it.
    /// </summary>
    public CoordinationClient Client { get; }

    /// <summary>Gets the replicas of the node, for the grains.</summary>
    public IPartitionHosting Hosting =>
        (_node ?? throw new InvalidOperationException("The store of this process is not running.")).Foundation.Silo.Hosting;

    /// <inheritdoc/>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        _node = await CoordinatorNode.StartEmbeddedAsync(
            node => NodeOptionsTranslator.Apply(_options, node), _loggers, cancellationToken).ConfigureAwait(false);
        _calls.Attach(_node);
        _ = StopOnFailureAsync(_node.Failed);

        // A silo that joins waits until all active silos respond. Those of killed processes never do.
        var silos = _services.GetRequiredService<EndedSilos>();
        await silos.DeclareDeadAsync(name: null, cancellationToken).ConfigureAwait(false);
        var hosting = Hosting;
        _node.Foundation.ObserveEndedProcesses(member => silos.Check(hosting.GetSiloName(member)));
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _node?.Foundation.Silo.Attach(_services.GetRequiredService<IGrainFactory>());
        _services.GetRequiredService<EndedSilos>().Silo = _services.GetRequiredService<IClusterMembershipService>();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _node?.Foundation.Silo.Attach(null);
        _services.GetRequiredService<EndedSilos>().Silo = null;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>
    /// When all processes stop together, each silo still writes its final status, which needs a majority of the nodes.
    /// </remarks>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(OtherSilosWaitMax);
        try
        {
            while (await HasStoppingSiloAsync(limit.Token).ConfigureAwait(false))
            {
                await Task.Delay(PollInterval, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is CoordinationException or OperationCanceledException)
        {
            // The other nodes have stopped, or the limit has expired.
        }

        await DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _calls.Attach(null);
        if (Interlocked.Exchange(ref _node, null) is { } node)
        {
            await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> HasStoppingSiloAsync(CancellationToken cancellationToken)
    {
        var table = _services.GetRequiredService<EmbeddedMembershipTable>();
        var membership = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        return !table.IsDisconnected
            && membership.Members.Any(static silo => silo.Item1.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping);
    }

    private async Task StopOnFailureAsync(Task<Exception> failed)
    {
        var failure = await failed.ConfigureAwait(false);
        var logger = _loggers.CreateLogger<EmbeddedNode>();
        LogFailed(logger, failure.Message);
        _services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
    }

    [LoggerMessage(
        EventId = 51, Level = LogLevel.Critical, Message = "the store of this process cannot continue, so the application stops: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    private IPAddress GetOwnAddress() => IPAddress.TryParse(_options.Address?.DnsSafeHost, out var address)
        ? address
        : _services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint.Address;
}
