using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Keeping;

/// <summary>The parts of a node that all its keepers use.</summary>
/// <param name="Host">The replicas.</param>
/// <param name="Maps">The partition map.</param>
/// <param name="Lifecycle">Creates and deletes replicas.</param>
/// <param name="Data">The parts for replicas with data; null on a witness.</param>
/// <param name="CallGrain">Asks the grain of a partition to run its keeper. Returns null without an active silo.</param>
/// <param name="Options">The node's options.</param>
/// <param name="Logger">The logger.</param>
internal sealed record KeeperServices(
    PartitionHost Host, PartitionMaps Maps, ReplicaLifecycle Lifecycle, KeeperServices.ForData? Data, Func<uint, Task?> CallGrain,
    NodeOptions Options, ILogger Logger)
{
    public TimeProvider Time => Options.TimeProvider;

    /// <summary>Gets a token that is cancelled when the node stops.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>The parts that only a member with data has.</summary>
    internal sealed record ForData(PartitionMover Mover, LeaderBalance Balance, SpaceBudget Space, ClusterGroup Group);
}
