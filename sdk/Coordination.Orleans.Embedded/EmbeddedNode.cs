using System.Net;
using Coordination.Server;
using Coordination.Server.Elastic;
using Coordination.Server.Hosting;
using Coordination.Silo.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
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
    private readonly NodeOptions _nodeOptions;
    private readonly ElasticStore? _elastic;
    private readonly Lock _attachment = new();
    private volatile CoordinatorNode? _node;
    private IGrainFactory? _grains;
    private CoordinationClient? _providerClient;
    private EmbeddedMembershipTable? _table;
    private volatile string _membershipPrefix = CoordinationProviderOptions.PrefixDefault;
    private int _disposals;

    public EmbeddedNode(EmbeddedCoordinationOptions options, IServiceProvider services, ILoggerFactory loggers)
    {
        _options = options;
        _services = services;
        _loggers = loggers;
        _nodeOptions = NodeOptionsTranslator.Apply(options, EmbeddedOptions.In(string.Empty)) with
        {
            IsExemptFromQuota = key => ProviderStore.IsClusterKey(new Key(key), _membershipPrefix),
        };
        if (options.HasSeeds)
        {
            _elastic = new ElasticStore(options, _nodeOptions, services, loggers);
            _calls.Fallback = _elastic.Calls;
        }

        Client = CreateClient();
    }

    /// <summary>
    /// Gets the client of the providers. Its calls wait until the store responds. It has no connections, and is not disposed, because the
    /// silo uses it until its end.
    /// </summary>
    public CoordinationClient Client { get; }

    /// <summary>Gets the name that this process has as a member.</summary>
    public string MemberName => _nodeOptions.Name;

    /// <inheritdoc cref="RemoteMembers.SeedsHaveOtherCluster"/>
    public bool SeedsHaveOtherCluster => _elastic?.SeedsHaveOtherCluster == true;

    /// <summary>Gets the replicas of the node, for the grains; null while this process runs no node.</summary>
    public IPartitionHosting? Hosting => _node?.Foundation.Silo.Hosting;

    /// <summary>Returns a new client, which has the permissions of the user root with or without a node in this process.</summary>
    public CoordinationClient CreateClient() => _calls.CreateClient(_loggers, GetOwnAddress);

    /// <summary>
    /// Returns the client of a provider that has none of its own. That is the host's client, unless it calls grains: these stop before the
    /// application's grains write their last states.
    /// </summary>
    public CoordinationClient GetProviderClient() => LazyInitializer.EnsureInitialized(ref _providerClient, () =>
        _services.GetRequiredService<CoordinationClient>() is var host && GrainClient.CallsGrains(host)
            ? _calls.CreateClient(_loggers, GetOwnAddress, host.Root.Prefix)
            : host);

    /// <summary>Stops the application, because it cannot use the store.</summary>
    public void Stop(string reason)
    {
        var logger = _loggers.CreateLogger<EmbeddedNode>();
        LogFailed(logger, reason);

        // A supervisor restarts only a process that has failed.
        Environment.ExitCode = 1;
        _services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
    }

    /// <inheritdoc/>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        _table = _services.GetRequiredService<EmbeddedMembershipTable>();
        _membershipPrefix = _services.GetRequiredService<IOptions<CoordinationClusteringOptions>>().Value.Prefix;
        if (_elastic is null)
        {
            var node = await FixedMember.StartAsync(_nodeOptions, _loggers, cancellationToken).ConfigureAwait(false);
            Attach(node);
            _ = StopOnFailureAsync(node.Failed);
        }
        else
        {
            await _elastic.StartAsync(Attach, cancellationToken).ConfigureAwait(false);
            _ = _elastic.Ended.ContinueWith(
                ended => Stop(ended.Exception!.GetBaseException().Message), CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        }
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        AttachSilo(_services.GetRequiredService<IGrainFactory>());
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    /// <remarks>The silo serves until the replicas are handed over.</remarks>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // A host can be stopped twice.
        if (_elastic is not null && Volatile.Read(ref _disposals) == 0)
        {
            await _elastic.LeaveAsync(cancellationToken).ConfigureAwait(false);
        }

        AttachSilo(null);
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
            Attach(null);
            await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    private void Attach(CoordinatorNode? node)
    {
        _calls.Attach(node);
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

    private async Task StopOnFailureAsync(Task<Exception> failed) => Stop((await failed.ConfigureAwait(false)).Message);

    [LoggerMessage(
        EventId = 51, Level = LogLevel.Critical, Message = "the store of this process cannot continue, so the application stops: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    private IPAddress GetOwnAddress() => IPAddress.TryParse(_options.Address?.DnsSafeHost, out var address)
        ? address
        : _services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint.Address;
}
