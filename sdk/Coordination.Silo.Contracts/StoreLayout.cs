using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>The members and partitions of a store. It can be outdated, which only costs another hop.</summary>
/// <param name="Member">The member on the silo that was asked; 0 if that silo has no data.</param>
/// <param name="Silos">The name of each member's silo.</param>
/// <param name="Partitions">The partitions that have keys, partition 0 first.</param>
[GenerateSerializer, Immutable, Alias("coordination.StoreLayout")]
public sealed record StoreLayout(
    [property: Id(0)] ulong Member,
    [property: Id(1)] Dictionary<ulong, string> Silos,
    [property: Id(2)] StorePartition[] Partitions);
