using System.Net;
using Coordination.Silo.Connections;
using Coordination.Silo.Gateway;
using Orleans;
using Orleans.Hosting;

namespace Coordination.Silo.Hosting;

/// <summary>The settings of a node's silo.</summary>
public sealed record SiloHostOptions
{
    /// <summary>Gets the cluster's id. Silos of other clusters are rejected.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>Gets the member's id. It is also the name of the silo, by which other silos find it.</summary>
    public required ulong MemberId { get; init; }

    /// <summary>Gets the endpoint that other silos connect to: the node's peer port.</summary>
    public required IPEndPoint AdvertisedEndPoint { get; init; }

    /// <summary>
    /// Gets the source of connections from other silos. If null, the silo itself listens on <see cref="AdvertisedEndPoint"/>.
    /// </summary>
    public SiloConnections? Connections { get; init; }

    /// <summary>Gets the gateway for Orleans clients, which needs <see cref="Connections"/>; null for none.</summary>
    public SiloGatewayOptions? Gateway { get; init; }

    /// <summary>Gets the timeout of a grain call. After it, the outcome of the call is unknown.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the timeout for opening a connection to another silo. Calls to that silo wait until it is open.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets the timeout for joining the cluster while the cluster table has a quorum. After it, the silo is replaced.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Gets the timeout of a graceful stop. After it, the silo is killed, for which it has another <see cref="KillTimeout"/>.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the time for killing a silo that was declared dead or could not start. After it, the silo is abandoned.</summary>
    public TimeSpan KillTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets the delay before a silo is replaced for the first time. Each further failure doubles it.</summary>
    public TimeSpan RebuildDelayMin { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the longest delay before a silo is replaced.</summary>
    public TimeSpan RebuildDelayMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets the interval between probes of another silo. Orleans declares a silo dead when two others each missed three responses. Raft
    /// replicas are not affected.
    /// </summary>
    public TimeSpan ProbePeriod { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets the interval for reading the whole membership, and so the time within which a silo notices that it was declared dead.
    /// </summary>
    public TimeSpan TableRefreshPeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets the interval at which a silo writes a sign of life to the cluster table. A joining silo must first reach all silos with a sign
    /// of life in the last three intervals. After a crash of the whole cluster, the first silos wait that long for missing ones.
    /// </summary>
    public TimeSpan SignOfLifePeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the number of grain addresses that a silo caches. An evicted address is found again by the grain's key.</summary>
    public int CachedAddressesMax { get; init; } = 8192;

    /// <summary>Gets the action for each silo that has become active. It must not block.</summary>
    public Action<IGrainFactory>? Activated { get; init; }

    /// <summary>Gets the callback that configures each new silo further, for example with TLS.</summary>
    public Action<ISiloBuilder>? Extend { get; init; }
}
