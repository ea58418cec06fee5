using Orleans;

namespace Coordination.Silo.Partitions;

/// <summary>The status of a replica, from its own point of view.</summary>
/// <param name="Term">The current term.</param>
/// <param name="Leader">The leader's member id; 0 if no leader is known.</param>
/// <param name="AppliedIndex">The index of the last applied entry.</param>
/// <param name="CommittedIndex">The index of the last entry known to be committed.</param>
/// <param name="IsLearner">Whether the replica is a learner, which has no vote.</param>
[GenerateSerializer, Immutable, Alias("coordination.ReplicaReport")]
public sealed record ReplicaReport(
    [property: Id(0)] ulong Term,
    [property: Id(1)] ulong Leader,
    [property: Id(2)] ulong AppliedIndex,
    [property: Id(3)] ulong CommittedIndex,
    [property: Id(4)] bool IsLearner)
{
    /// <summary>Gets the revision of the data. It is 0, like the next two, in the report of an earlier release.</summary>
    [Id(5)]
    public long Revision { get; init; }

    /// <summary>Gets the number of keys.</summary>
    [Id(6)]
    public long KeyCount { get; init; }

    /// <summary>Gets the size that counts against the quota.</summary>
    [Id(7)]
    public long SizeBytes { get; init; }

    /// <summary>Gets a value that indicates whether the member has begun to stop, so that it should not become the leader.</summary>
    [Id(8)]
    public bool IsStopping { get; init; }

    /// <summary>Gets the number of voters in the group; 0 if this replica is none of them, and null from an earlier release.</summary>
    [Id(9)]
    public int? VoterCount { get; init; }

    /// <summary>Gets the memory of the replica's state. It is 0 from an earlier release.</summary>
    [Id(10)]
    public long MemoryBytes { get; init; }

    /// <summary>Gets the memory that the member has left for states; null from an earlier release.</summary>
    [Id(11)]
    public long? FreeMemoryBytes { get; init; }
}
