using System.Diagnostics.Metrics;
using Coordination.Server;
using Coordination.Server.Elastic;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// The store access of a process in a cluster with seeds, where nodes start and stop while the silos keep running. It discovers the
/// cluster, and routes calls to other processes while this one has no node. <see cref="EmbeddedNode"/> starts and stops it. Thread-safe.
/// </summary>
internal sealed partial class ElasticStore : IAsyncDisposable
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private readonly EmbeddedCoordinationOptions _options;
    private readonly IServiceProvider _services;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly NodeOptions _node;
    private readonly ElasticOptions _elastic;
    private readonly RemoteCluster _cluster;
    private ElasticMember? _member;

    public ElasticStore(EmbeddedCoordinationOptions options, NodeOptions node, IServiceProvider services, ILoggerFactory loggers)
    {
        (_options, _node, _services, _loggers) = (options, node, services, loggers);
        _logger = loggers.CreateLogger<ElasticStore>();
        _elastic = new ElasticOptions(SeedList.Of(options.Seeds, options.FindSeeds), options.Voters, options.ReplaceAfter)
        {
            Machine = options.Machine?.Trim() ?? string.Empty,
        };
        _cluster = new RemoteCluster(_elastic.FindSeeds, _node.PeerTls, loggers, services.GetRequiredService<IMeterFactory>());
        var grains = new Lazy<CallInvoker>(() => GrainClient.CreateCalls(services));
        _cluster.Calls.FindFallback = () =>
            services.GetRequiredService<ISiloStatusOracle>().CurrentStatus == SiloStatus.Active ? grains.Value : null;
    }

    /// <summary>Gets the calls to the members' peer ports, which do not depend on the application's Orleans configuration.</summary>
    public CallInvoker Calls => _cluster.Calls;

    /// <inheritdoc cref="RemoteMembers.SeedsHaveOtherCluster"/>
    public bool SeedsHaveOtherCluster => _cluster.Members.SeedsHaveOtherCluster;

    /// <summary>Gets a task that fails if the node of this process cannot continue.</summary>
    public Task Ended => _member?.Ended ?? Task.CompletedTask;

    /// <summary>Waits until the store responds, in this process or in others.</summary>
    /// <param name="attach">Receives each node of this process after its start, and null before its stop.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task StartAsync(Action<CoordinatorNode?> attach, CancellationToken cancellationToken)
    {
        _member = _options.HasDataDirectory ? new ElasticMember(_elastic, _node, _cluster, attach, _loggers) : null;
        var started = WaitForStoreAsync(cancellationToken);
        while (await Task.WhenAny(started, Task.Delay(WarningInterval, CancellationToken.None)).ConfigureAwait(false) != started)
        {
            if (_cluster.Members.ClusterId == 0)
            {
                LogNoCluster(_cluster.Members.Problem, MemberFolder.PermitName);
            }
            else
            {
                LogNoMajority(string.Join(", ", _cluster.Members.Known));
            }
        }

        await started.ConfigureAwait(false);
    }

    /// <summary>Waits until the cluster does not need this process. Leaves a third of the host's shutdown timeout for the silo.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        var timeout = _services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout > TimeSpan.Zero ? timeout * 2 / 3 : timeout);
        try
        {
            await (_member?.LeaveAsync(limit.Token) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            LogNotHandedOver();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_member is not null)
        {
            await _member.DisposeAsync().ConfigureAwait(false);
        }

        await _cluster.DisposeAsync().ConfigureAwait(false);
    }

    private async Task WaitForStoreAsync(CancellationToken cancellationToken)
    {
        if (_member is { } member)
        {
            await Task.WhenAny(member.Ready, member.Ended).Unwrap().WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        await _cluster.WaitForMajorityAsync(cancellationToken).ConfigureAwait(false);
    }

    [LoggerMessage(
        EventId = 54, Level = LogLevel.Warning,
        Message = "waiting for a cluster at the seeds: {Problem}. If there is none yet, create the empty file '{Permit}' in the data "
            + "directory of one process")]
    private partial void LogNoCluster(string problem, string permit);

    [LoggerMessage(
        EventId = 55, Level = LogLevel.Warning,
        Message = "waiting for a majority of the members of the store: {Members}. If the silos stopped in turn, start the last one, too")]
    private partial void LogNoMajority(string members);

    [LoggerMessage(
        EventId = 56, Level = LogLevel.Warning,
        Message = "stopping before another process has taken over the data; a longer HostOptions.ShutdownTimeout gives it more time")]
    private partial void LogNotHandedOver();
}
