using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Server.Hosting;
using Coordination.Server.Tls;
using Coordination.Silo;
using Coordination.Silo.Gateway;
using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Coordination.Silo.Serving;
using Coordination.Transport;
using Coordination.Transport.Links;
using Orleans;

using SiloUnavailableException = Coordination.Silo.Hosting.SiloUnavailableException;

namespace Coordination.Server.Cluster;

/// <summary>
/// The silo of this node. It starts when the node serves clients, and stops before the store. An application that has a silo attaches it
/// instead, since a process must not have two. A natively compiled program has none, because Orleans generates code at run time. The node
/// starts and stops its own silo; any thread can make calls.
/// </summary>
internal sealed partial class NodeSilo(
    ClusterMembers members, NodePorts ports, OutgoingTls? tls, PartitionHost store, NodeOptions options, ILoggerFactory loggers)
    : IAsyncDisposable
{
    /// <summary>
    /// The memory below which no silo starts. This is a precaution: the memory budgets of the store reserve nothing for a silo.
    /// </summary>
    private const long MemoryMebibytesMin = 512;

    /// <summary>A graceful stop needs a quorum, which is missing when all members stop together.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ResolveRetry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CallTimeoutMin = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ILogger _logger = loggers.CreateLogger<NodeSilo>();
    private Task _starting = Task.CompletedTask;
    private SiloHost? _host;
    private IGrainFactory? _attached;
    private bool _isDisposed;

    /// <summary>Gets the replicas of this member.</summary>
    public GrainReplicas Hosting { get; } = new(store, options.RunsSilo ? null : member => members.Find(member)?.Name);

    /// <summary>Gets the host of the silo; null before the start and for a node without a silo.</summary>
    public SiloHost? Host => Volatile.Read(ref _host);

    /// <summary>Gets a value that indicates whether other members can be asked about all their replicas.</summary>
    public bool CanCallMembers => IsActive || (members.All.Count > 1 && !HasEarlierMembers);

    /// <summary>Gets a value that indicates whether grains can be called now.</summary>
    public bool IsActive => Volatile.Read(ref _attached) is not null || Host?.Address is not null;

    private static bool IsSupported => RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>Gets a value that indicates whether a member runs a release that can only be called through its silo.</summary>
    private bool HasEarlierMembers => members.All.Any(member => member.HasStarted && members.NeedsSilo(member.Id));

    /// <summary>Lets grains serve the store, and starts the silo unless this node has none. The node must serve clients.</summary>
    public void Start(IStoreService service)
    {
        Hosting.Service = service;
        if (!IsSupported || !options.RunsSilo)
        {
            return;
        }

        if (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes < MemoryLimit.HeapOf(MemoryMebibytesMin << 20) && !HasEarlierMembers)
        {
            LogTooLittleMemory(MemoryMebibytesMin);
            return;
        }

        _starting = Task.Run(StartAsync);
    }

    /// <summary>Uses the silo of the application that hosts this node.</summary>
    /// <param name="grains">The grains of the application's cluster; null when its silo stops.</param>
    public void Attach(IGrainFactory? grains)
    {
        Volatile.Write(ref _attached, grains);
        if (grains is not null)
        {
            _ = ActivateGrainsAsync(grains, gateway: null);
        }
    }

    /// <summary>Waits until replicas of other members can be called. Completes immediately if the node has no silo.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled, or the node stops.</exception>
    public async Task WaitUntilActiveAsync(CancellationToken cancellationToken)
    {
        await _starting.WaitAsync(cancellationToken);
        if (Host is { } host)
        {
            await host.WaitUntilActiveAsync(cancellationToken);
        }
    }

    /// <summary>Gets the grain of a replica of any member, for one call.</summary>
    /// <exception cref="SiloUnavailableException">The silo of this node is not active.</exception>
    public IPartitionReplicaGrain GetReplica(ReplicaAddress address) =>
        Volatile.Read(ref _attached)?.GetGrain<IPartitionReplicaGrain>(address.ToString())
        ?? (Host ?? throw new SiloUnavailableException()).GetReplica(address);

    /// <summary>Asks the grain of one of this member's replicas to run its keeper. Returns null without an active silo.</summary>
    /// <returns>A task that completes when the call has ended, even if it has failed.</returns>
    public Task? TryCallGrainAsync(uint partition) => !IsActive ? null : Task.Run(async () =>
    {
        try
        {
            await GetReplica(new ReplicaAddress(partition, store.MemberId)).KeepAsync();
        }
        catch (Exception failure)
        {
            // The silo stops or is busy. The node runs the keeper in the meantime.
            LogNotActivated(failure.Message);
        }
    });

    /// <summary>Stops the silo. Takes a few seconds at most, even if other silos do not answer.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _starting;
        if (Host is { } host)
        {
            await host.StopAsync();
        }

        Hosting.Service = null;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        await StopAsync();
        if (Host is { } host)
        {
            await host.DisposeAsync();
        }

        _stopping.Dispose();
    }

    private async Task StartAsync()
    {
        if (await FindEndPointAsync() is { } endPoint && !_stopping.IsCancellationRequested)
        {
            var dependencies = new SiloDependencies(
                OptionsOf(endPoint), new ReplicatedClusterTable(store.Default.Metadata), Hosting, loggers, options.TimeProvider);
            Volatile.Write(ref _host, SiloHost.Start(dependencies));
        }
    }

    /// <returns>Null when the node stops.</returns>
    private async Task<IPEndPoint?> FindEndPointAsync()
    {
        // A URL of the network comes first: members on other machines cannot connect to a socket.
        Uri[] urls = [.. (members.Find(members.SelfId)?.PeerUrls ?? []).Select(static url => new Uri(url))];
        if (urls.FirstOrDefault(static url => UnixSocketUrl.FindEndPoint(url) is null) is not { } url)
        {
            return SiloEndPoint.OfSocket(members.SelfId);
        }

        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                return await SiloEndPoint.ResolveAsync(url, _stopping.Token);
            }
            catch (SocketException exception)
            {
                LogUnresolved(url, ResolveRetry, exception.Message);
                await Task.Delay(ResolveRetry, options.TimeProvider, _stopping.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Returns the size at which the gateway closes the connection. Smaller requests are checked like gRPC requests.</summary>
    private static int GetMessageBytesMax(int requestBytesMax) => (int)Math.Min(int.MaxValue / 2, (4L * requestBytesMax) + (4 << 20));

    /// <summary>Gives the keepers of the running replicas to their grains. Later replicas are created by their grains.</summary>
    private async Task ActivateGrainsAsync(IGrainFactory grains, SiloGatewayOptions? gateway)
    {
        try
        {
            var hosted = store.Partitions.Select(replica => new ReplicaAddress(replica.Partition, store.MemberId).ToString()).ToList();
            await Task.WhenAll(hosted.Select(key => grains.GetGrain<IPartitionReplicaGrain>(key).KeepAsync()));
            LogHosting(hosted.Count);
        }
        catch (Exception failure)
        {
            // The silo stops or is busy. Each keeper calls its grain again at its next turn.
            LogNotActivated(failure.Message);
        }

        if (gateway is not null)
        {
            var clusterId = ReplicaAddress.NameOf(members.ClusterId);
            LogGateway(options.OrleansGateway == OrleansGateway.All ? "all addresses" : "loopback addresses", gateway.Port, clusterId);
        }
    }

    private SiloHostOptions OptionsOf(IPEndPoint endPoint)
    {
        // A transfer of leadership can take two election timeouts, and the caller needs its result.
        var move = (2 * options.ElectionTimeout) + TimeSpan.FromSeconds(2);
        var port = ports.Client.Select(static client => client.Bound).OfType<IPEndPoint>().FirstOrDefault()?.Port;
        var gateway = port is null || options.OrleansGateway == OrleansGateway.Off
            ? null
            : new SiloGatewayOptions(ports.OrleansClients.Connections, port.Value, GetMessageBytesMax(options.MaxRequestBytes));
        return new SiloHostOptions
        {
            ClusterId = members.ClusterId,
            MemberId = members.SelfId,
            AdvertisedEndPoint = endPoint,
            Connections = ports.SiloConnections,
            Gateway = gateway,
            Activated = grains => _ = ActivateGrainsAsync(grains, gateway),
            CallTimeout = move > CallTimeoutMin ? move : CallTimeoutMin,
            StopTimeout = StopTimeout,
            KillTimeout = KillTimeout,
            Extend = silo => SiloDialer.AddTo(silo, members, tls),
        };
    }

    [LoggerMessage(
        EventId = 6044, Level = LogLevel.Information,
        Message = "this member runs no Orleans silo, because it has less than {Mebibytes} MiB of memory")]
    private partial void LogTooLittleMemory(long mebibytes);

    [LoggerMessage(EventId = 6041, Level = LogLevel.Information, Message = "Orleans grains host the replicas of this member: {Count}")]
    private partial void LogHosting(int count);

    [LoggerMessage(EventId = 6042, Level = LogLevel.Debug, Message = "could not activate the grains of all replicas ({Reason})")]
    private partial void LogNotActivated(string reason);

    [LoggerMessage(
        EventId = 6043, Level = LogLevel.Information,
        Message = "Orleans clients can connect from {Clients} to port {Port}, with the ClusterId {ClusterId}")]
    private partial void LogGateway(string clients, int port, string clusterId);

    [LoggerMessage(
        EventId = 5012, Level = LogLevel.Warning,
        Message = "the silo cannot start: could not resolve the address of {Url} ({Reason}); retrying in {Delay}")]
    private partial void LogUnresolved(Uri url, TimeSpan delay, string reason);
}
