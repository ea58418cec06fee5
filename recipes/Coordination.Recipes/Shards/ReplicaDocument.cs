namespace Coordination.Recipes;

/// <summary>The value of the key of a replica of a sharded service.</summary>
/// <param name="Shards">The number of shards that the replica is configured with.</param>
/// <param name="Stopping">True if the replica takes no more shards.</param>
internal sealed record ReplicaDocument(int Shards, bool? Stopping = null);
