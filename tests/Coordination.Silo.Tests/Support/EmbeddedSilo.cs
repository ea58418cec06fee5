using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Coordination.Silo.Tests.Support;

/// <summary>A node with only a silo.</summary>
internal sealed class EmbeddedSilo : IAsyncDisposable
{
    public const ulong ClusterId = 0xc1;

    private EmbeddedSilo(ulong id, NodeNetwork network, InMemoryClusterTable table, TimeSpan? callTimeout)
    {
        Id = id;
        Network = network;
        Table = new ReachableTable(table);
        Hosting = new FakeHosting(id);
        Options = new SiloHostOptions
        {
            ClusterId = ClusterId,
            MemberId = id,
            AdvertisedEndPoint = network.EndPoint,
            Connections = network.Connections,
            CallTimeout = callTimeout ?? TimeSpan.FromSeconds(3),
            ProbePeriod = TimeSpan.FromSeconds(3),
            TableRefreshPeriod = TimeSpan.FromSeconds(1),
            SignOfLifePeriod = TimeSpan.FromSeconds(3),
            StopTimeout = TimeSpan.FromSeconds(4),
            KillTimeout = TimeSpan.FromSeconds(1),
            Extend = silo => silo.Configure<SiloConnectionOptions>(connections =>
                connections.ConfigureSiloOutboundConnection(outbound =>
                    outbound.Use(next => connection => network.RunOutboundAsync(connection, next)))),
        };
        Silo = SiloHost.Start(new SiloDependencies(Options, Table, Hosting, Logs, TimeProvider.System));
    }

    public static ILoggerFactory Logs { get; } = NullLoggerFactory.Instance;

    public ulong Id { get; }

    public NodeNetwork Network { get; }

    public ReachableTable Table { get; }

    public FakeHosting Hosting { get; }

    public SiloHostOptions Options { get; }

    public SiloHost Silo { get; }

    public static async Task<EmbeddedSilo> StartAsync(ulong id, InMemoryClusterTable table, TimeSpan? callTimeout = null) =>
        new(id, await NodeNetwork.OpenAsync(), table, callTimeout);

    /// <summary>Calls the replica of a member through this node's silo.</summary>
    public Task<ReplicaReport> AskAsync(ulong member, CancellationToken cancellationToken) =>
        Silo.GetReplica(new ReplicaAddress(0, member)).GetReportAsync(cancellationToken);

    /// <summary>Ends everything of the node that others can see, without notifying them.</summary>
    public async Task CrashAsync()
    {
        Table.IsCut = true;
        await Network.BreakAsync();
    }

    /// <summary>Stalls the node without ending it.</summary>
    public void Freeze()
    {
        Table.IsCut = true;
        Network.FallSilent();
    }

    public async ValueTask DisposeAsync()
    {
        await Silo.DisposeAsync();
        await Network.DisposeAsync();
    }
}
