namespace Coordination.Recipes;

/// <summary>The state of a sharded service at one revision.</summary>
/// <param name="Replicas">The replicas, in the order in which they joined.</param>
/// <param name="Candidates">The candidates of each shard, in the order of its queue. The first one is the owner.</param>
internal sealed record ShardView(IReadOnlyList<(LeaseId Lease, ReplicaDocument Document)> Replicas, ILookup<int, LeaseId> Candidates);
