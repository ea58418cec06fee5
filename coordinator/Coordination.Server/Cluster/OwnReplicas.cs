using Coordination.Silo.Partitions;

namespace Coordination.Server.Cluster;

/// <summary>
/// Runs commands for the replicas of this member through their grains. If the silo is not active, or a grain call fails or times out, it
/// calls the replica directly. Thread-safe.
/// </summary>
internal sealed class OwnReplicas(NodeSilo silo, TimeProvider time) : IPartitionHosting
{
    /// <summary>
    /// The timeout of a grain call. The call may still run afterwards, which is safe because the commands are idempotent.
    /// </summary>
    private static readonly TimeSpan GrainTimeout = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public ulong MemberId => silo.Hosting.MemberId;

    /// <inheritdoc/>
    public string GetSiloName(ulong member) => silo.Hosting.GetSiloName(member);

    /// <inheritdoc/>
    public bool HasReplica(uint partition) => silo.Hosting.HasReplica(partition);

    /// <inheritdoc/>
    public ReplicaReport GetReport(uint partition) => silo.Hosting.GetReport(partition);

    /// <inheritdoc/>
    public bool TryAttach(uint partition, IReplicaOwner owner) => silo.Hosting.TryAttach(partition, owner);

    /// <inheritdoc/>
    public void Detach(uint partition, IReplicaOwner owner) => silo.Hosting.Detach(partition, owner);

    /// <inheritdoc/>
    /// <remarks>A transfer can exceed the timeout, so a request for the report first checks that the grain responds.</remarks>
    public async Task<LeadershipMove> TransferLeadershipAsync(uint partition, ulong member, CancellationToken cancellationToken) =>
        await TryGrainAsync(partition, static grain => grain.GetReportAsync(CancellationToken.None))
            ? await GetGrain(partition).TransferLeadershipAsync(member, CancellationToken.None).WaitAsync(cancellationToken)
            : await silo.Hosting.TransferLeadershipAsync(partition, member, cancellationToken);

    private IPartitionReplicaGrain GetGrain(uint partition) => silo.GetReplica(new ReplicaAddress(partition, MemberId));

    private async Task<bool> TryGrainAsync(uint partition, Func<IPartitionReplicaGrain, Task> call)
    {
        if (!silo.IsActive)
        {
            return false;
        }

        try
        {
            await call(GetGrain(partition)).WaitAsync(GrainTimeout, time);
            return true;
        }
        catch (Exception)
        {
            // The silo has stopped or is busy. If the command itself failed, the direct call throws the same error.
            return false;
        }
    }
}
