using System.Globalization;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Contracts;

/// <summary>The ids of the store's grains, and the times that callers and grains agree on.</summary>
public static class StoreGrains
{
    /// <summary>The type of the grains of replicas.</summary>
    public const string ReplicaType = "replica";

    /// <summary>The type of the grains that know the layout.</summary>
    public const string LayoutType = "store-layout";

    /// <summary>The key that selects the layout grain of the caller's silo or gateway.</summary>
    public const string NearestKey = "nearest";

    /// <summary>Replaces the application's timeout for grain calls. Callers have shorter timeouts of their own.</summary>
    internal const string Timeout = "00:01:00";

    /// <summary>Gets the time for which <see cref="IStoreGrain.ReceiveAsync"/> waits for responses.</summary>
    public static TimeSpan ReceiveWait { get; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets the time after a response in which a caller can write without a ping. A stopping member rejects calls for a longer time, so
    /// callers learn of the shutdown before their writes could be lost.
    /// </summary>
    public static TimeSpan TrustTime { get; } = TimeSpan.FromMilliseconds(400);

    /// <summary>Returns the grain of a member's replica of a partition.</summary>
    public static IStoreGrain GetReplica(IGrainFactory grains, uint partition, ulong member) =>
        grains.GetGrain<IStoreGrain>(GrainId.Create(ReplicaType, string.Create(CultureInfo.InvariantCulture, $"{partition}/{member:x16}")));

    /// <summary>Returns the layout's grain of a silo; without an address, that of the caller's silo or gateway.</summary>
    public static IStoreLayoutGrain GetLayout(IGrainFactory grains, SiloAddress? silo = null) =>
        grains.GetGrain<IStoreLayoutGrain>(GrainId.Create(LayoutType, silo?.ToParsableString() ?? NearestKey));
}
