using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>A partition in a <see cref="StoreLayout"/>.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Prefix">The prefix of its keys.</param>
/// <param name="Replicas">The members that have its data.</param>
/// <param name="Leader">The member that most likely leads it.</param>
[GenerateSerializer, Immutable, Alias("coordination.StorePartition")]
public sealed record StorePartition(
    [property: Id(0)] uint Id,
    [property: Id(1)] byte[] Prefix,
    [property: Id(2)] ulong[] Replicas,
    [property: Id(3)] ulong Leader);
