using Orleans;

namespace Coordination.Silo.Partitions;

/// <summary>
/// Gives access to a replica on any member. The key is a <see cref="ReplicaAddress"/>. Calls fail if the member cannot be reached, and are
/// not retried. The outcome of a call that timed out is unknown.
/// </summary>
/// <remarks>Nodes of different versions call each other: add methods, never change them.</remarks>
[Alias("coordination.IPartitionReplicaGrain")]
public interface IPartitionReplicaGrain : IGrainWithStringKey
{
    /// <summary>Makes the grain run the keeper of its replica (<see cref="IPartitionHosting.TryAttach"/>).</summary>
    [Alias("Keep")]
    Task KeepAsync();

    /// <summary>As <see cref="IPartitionHosting.TransferLeadershipAsync"/> on the replica's member.</summary>
    [Alias("TransferLeadership")]
    Task<LeadershipMove> TransferLeadershipAsync(ulong member, CancellationToken cancellationToken);

    /// <summary>As <see cref="IPartitionHosting.GetReport"/> on the replica's member.</summary>
    [Alias("GetReport")]
    Task<ReplicaReport> GetReportAsync(CancellationToken cancellationToken);
}
