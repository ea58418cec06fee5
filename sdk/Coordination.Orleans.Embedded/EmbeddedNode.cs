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
/// continue, the application stops. In a cluster with seeds, <see cref="ElasticStore"/> decides when this process runs a node.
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
    private readonly NodeCalls _membershipCalls = new();
    private readonly ElasticStore? _elastic;
    private readonly Lock _attachment = new();
    private volatile CoordinatorNode? _node;
    private IGrainFactory? _grains;
    private EmbeddedMembershipTable? _table;
    private int _disposals;

    public EmbeddedNode(EmbeddedCoordinationOptions options, IServiceProvider services, ILoggerFactory loggers)
    {
        _options = options;
        _services = services;
        _loggers = loggers;
        if (options.HasSeeds)
        {
            _elastic = new ElasticStore(options, services, loggers);
            _calls.FindFallback = _elastic.ChooseCalls;
            _membershipCalls.FindFallback = _ => _elastic.MembershipCalls;
        }

        Client = _calls.CreateClient(loggers, GetOwnAddress);
        MembershipClient = _membershipCalls.CreateClient(loggers, GetOwnAddress);
    }

    /// <summary>
    /// Gets the client of the node. Its calls wait until the node has started. It has no connections, so only the container disposes it, if
    /// the application uses it.
    /// </summary>
    public CoordinationClient Client { get; }

    /// <summary>Gets the client of the membership table, which never calls grains.</summary>
    public CoordinationClient MembershipClient { get; }

    /// <summary>Gets the replicas of the node, for the grains; null while this process runs no node.</summary>
    public IPartitionHosting? Hosting => _node?.Foundation.Silo.Hosting;

    /// <inheritdoc/>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        _table = _services.GetRequiredService<EmbeddedMembershipTable>();
        var silos = _services.GetRequiredService<EndedSilos>();
        if (_elastic is null)
        {
            var node = await CoordinatorNode.StartEmbeddedAsync(
                node => NodeOptionsTranslator.Apply(_options, node), _loggers, cancellationToken).ConfigureAwait(false);
            Attach(node, silos);
            _ = StopOnFailureAsync(node.Failed);
        }
        else
        {
            await _elastic.StartAsync(node => Attach(node, silos), cancellationToken).ConfigureAwait(false);
            _ = _elastic.Ended.ContinueWith(
                ended => Stop(ended.Exception!.GetBaseException()), CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted,
                TaskScheduler.Default);
        }

        // A silo that joins waits until all active silos respond. Those of killed processes never do.
        await silos.DeclareDeadAsync(name: null, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        AttachSilo(_services.GetRequiredService<IGrainFactory>());
        _services.GetRequiredService<EndedSilos>().Silo = _services.GetRequiredService<IClusterMembershipService>();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    /// <remarks>The silo serves until the replicas are handed over.</remarks>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await (_elastic?.LeaveAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        AttachSilo(null);
        _services.GetRequiredService<EndedSilos>().Silo = null;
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
            while (_node is not null && await HasStoppingSiloAsync(limit.Token).ConfigureAwait(false))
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
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        _table?.Disconnect();
        if (_elastic is not null)
        {
            await _elastic.DisposeAsync().ConfigureAwait(false);
        }
        else if (_node is { } node)
        {
            Attach(null, silos: null);
            await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    private void Attach(CoordinatorNode? node, EndedSilos? silos)
    {
        _calls.Attach(node);
        _membershipCalls.Attach(node);
        node?.Foundation.ObserveEndedProcesses(member => silos?.Check(node.Foundation.Silo.Hosting.GetSiloName(member)));
        lock (_attachment)
        {
            _node = node;
            node?.Foundation.Silo.Attach(_grains);
        }
    }

    private void AttachSilo(IGrainFactory? grains)
    {
        lock (_attachment)
        {
            _grains = grains;
            _node?.Foundation.Silo.Attach(grains);
        }
    }

    private async Task<bool> HasStoppingSiloAsync(CancellationToken cancellationToken)
    {
        var table = _services.GetRequiredService<EmbeddedMembershipTable>();
        var membership = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        return !table.IsDisconnected
            && membership.Members.Any(static silo => silo.Item1.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping);
    }

    private async Task StopOnFailureAsync(Task<Exception> failed) => Stop(await failed.ConfigureAwait(false));

    private void Stop(Exception failure)
    {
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
