using Coordination.Silo.Partitions;

namespace Coordination.Server.Cluster;

/// <summary>
/// The one place at which orders reach the replicas of this member, whichever member gives them. An order goes to the grain of its replica.
/// No replica may depend on a silo, so the order is carried out directly if there is none, or if the grain fails or is late. Thread-safe.
/// </summary>
internal sealed class OwnReplicas(NodeSilo silo, TimeProvider time) : IPartitionHosting
{
    /// <summary>The time after which a grain counts as late. Orders are safe to carry out twice, also at the same time.</summary>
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
    public async Task FollowMapAsync(uint partition, CancellationToken cancellationToken)
    {
        if (!await TryGrainAsync(partition, static grain => grain.FollowMapAsync(CancellationToken.None)))
        {
            await silo.Hosting.FollowMapAsync(partition, cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>A transfer can take longer than the timeout, so the grain first has to answer a question in time.</remarks>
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
            // The silo has stopped, or is busy. If the order itself has failed, it fails again without the grain.
            return false;
        }
    }
}
