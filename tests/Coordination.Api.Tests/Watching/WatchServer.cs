using System.Net;
using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Applications;
using Coordination.Api.Calls;
using Coordination.Api.Local;
using Coordination.Api.Requests;
using Coordination.Api.Requests.Space;
using Coordination.Api.Watching;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Replication.Watching;
using Coordination.Server.Hosting;
using Coordination.StateMachine.Commands;
using Coordination.Transport;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Watching;

/// <summary>The Watch service and its partition on a port, without the other parts of a node.</summary>
internal sealed class WatchServer : IAsyncDisposable
{
    private readonly DirectoryInfo _folder;
    private readonly FakeTimeProvider _time = new();
    private readonly LeaderMonitor _leaders;
    private readonly PartitionHost _host;
    private readonly ReplicaNetwork _peers = new(
        new PeerTransportOptions { Cluster = new ClusterId(11), Member = new MemberId(12) },
        NullLoggerFactory.Instance, TimeProvider.System);
    private readonly WebApplication _application;
    private readonly GrpcChannel _channel;

    private WatchServer(PartitionHost host, DirectoryInfo folder, int port)
    {
        _folder = folder;
        _host = host;
        _leaders = new LeaderMonitor(() => HasLeader, ElectionTimeout, _time);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, port, static listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddRouting();
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(_leaders);
        var identity = new NodeIdentity(11, 12);
        var maps = new PartitionMaps(host.Default.Metadata, static _ => [12]);
        var options = new EtcdServiceOptions { DataDirectory = folder.FullName };
        var memory = new ClientMemory(static _ => 1L << 30, options.RequestTimeout, TimeProvider.System, NullLogger.Instance);
        var members = new ClusterMembers(
            new StoredIdentity(11, 12, []), isNew: true, TimeProvider.System, NullLogger<ClusterMembers>.Instance);
        builder.Services.AddSingleton(identity);
        builder.Services.AddSingleton(memory);
        builder.Services.AddSingleton(_ => new RevisionTimes(host, maps, TimeProvider.System));
        builder.Services.AddSingleton(new ApplicationReplicas(host, maps));
        builder.Services.AddSingleton<RecentWrites>();
        builder.Services.AddSingleton<ByteBudgets>();
        builder.Services.AddSingleton(provider =>
        {
            var locals = new LocalPartitions(
                host, identity, memory, members, options, TimeProvider.System, provider.GetRequiredService<ByteBudgets>(),
                NullLogger<SpaceGuard>.Instance);
            var stores = new PartitionStores(host, maps, _peers, locals, options, TimeProvider.System);
            return new WatchFeeds(host, maps, stores, new PeerWatches(_peers.Network, members, TimeProvider.System), TimeProvider.System);
        });
        builder.Services.AddSingleton(options);
        builder.Services.AddSingleton<TimeProvider>(_time);
        builder.Services.AddMetrics();
        builder.Services.AddSingleton<CallMetrics>();
        builder.Services.AddSingleton<ClientVersions>();
        builder.Services.AddSingleton(host.Default);
        NodeServices.AddAccessControl(builder.Services);
        builder.Services.AddSingleton(members);
        builder.Services.AddSingleton<WitnessCalls>();
        builder.Services.AddSingleton<WatchService>();
        _application = builder.Build();
        _application.MapGrpcService<WatchService>();
        _channel = GrpcChannel.ForAddress($"http://127.0.0.1:{port}");
    }

    public static TimeSpan ElectionTimeout { get; } = TimeSpan.FromSeconds(1);

    public bool HasLeader { get; set; } = true;

    public WatchHub Hub => _host.Default.Watches;

    public static async Task<WatchServer> StartAsync()
    {
        var folder = Directory.CreateTempSubdirectory("coordination-watch-");
        var options = new PartitionHostOptions { DataDirectory = folder.FullName, ClusterId = 11, MemberId = 12, SyncWrites = false };
        var host = await PartitionHost.OpenAsync(options, new WatchEventEncoder(), NullLoggerFactory.Instance, TimeProvider.System);
        await host.Default.Started;
        var server = new WatchServer(host, folder, ReservedPorts.Next());
        await server._application.StartAsync();
        return server;
    }

    /// <summary>Calls from within the process.</summary>
    public LocalCalls LocalCalls => new(
        LocalMethods, _application.Services.GetRequiredService<WatchService>(), _leaders,
        new Caller(_application.Services.GetRequiredService<AccessControl>(), null));

    public LocalMethods LocalMethods => field ??= new(_application.Services.GetRequiredService<ClientMemory>());

    /// <summary>Gets the calls as metrics count them.</summary>
    public MethodCounters Counters => _application.Services.GetRequiredService<WatchService>().Counters;

    public AsyncDuplexStreamingCall<WatchRequest, WatchResponse> Open(bool needsLeader = false, string? userAgent = null) =>
        Open(_channel.CreateCallInvoker(), needsLeader, userAgent);

    public AsyncDuplexStreamingCall<WatchRequest, WatchResponse> OpenLocally(bool needsLeader = false) => Open(LocalCalls, needsLeader);

    private static AsyncDuplexStreamingCall<WatchRequest, WatchResponse> Open(
        CallInvoker calls, bool needsLeader, string? userAgent = null)
    {
        var headers = new Metadata();
        if (userAgent is not null)
        {
            headers.Add("user-agent", userAgent);
        }

        if (needsLeader)
        {
            headers.Add("hasleader", "true");
        }

        return new Watch.WatchClient(calls).Watch(headers, cancellationToken: TestContext.Current.CancellationToken);
    }

    public async Task<long> PutAsync(byte[] key, byte[] value)
    {
        var outcome = await _host.Default.ProposeAsync(new PutCommand(new PutOperation(key, value)));
        return outcome.Result.Revision;
    }

    /// <summary>Advances the clock that monitors the leader.</summary>
    public void Advance(TimeSpan time) => _time.Advance(time);

    public Task StopAsync() => _application.StopAsync(TestContext.Current.CancellationToken);

    /// <summary>Stops what lies behind the port, as a failure would.</summary>
    public ValueTask StopReplicaAsync() => _host.DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        await _application.DisposeAsync();
        await _host.DisposeAsync();
        await _peers.DisposeAsync();
        _leaders.Dispose();
        _folder.Delete(recursive: true);
    }
}
