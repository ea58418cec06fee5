using Coordination.Api.Applications;
using Coordination.Api.Requests.Space;
using Coordination.Api.Requests.Work;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Replication;
using Coordination.Replication.Hosting;

namespace Coordination.Api.Requests;

/// <summary>Creates the <see cref="LocalPartition"/> of each replica, with its quota. Thread-safe.</summary>
internal sealed class LocalPartitions(
    PartitionHost host, NodeIdentity identity, ClientMemory memory, ClusterMembers members, EtcdServiceOptions options, TimeProvider time,
    ByteBudgets budgets, ILogger<SpaceGuard> logger) : ILocalPartitions
{
    private readonly RequestMemory _pending = new(options.PendingRequestBytesMax);
    private readonly BoundedReads _reads = new(memory, options);
    private readonly WriteChecks _checks = new(options);
    private readonly SpaceUses _uses = new(options, members);

    /// <inheritdoc/>
    public ILocalPartition Create(PartitionReplica replica, ShownRevisions shown)
    {
        var quota = new SpaceQuota(options.QuotaBytes, () => replica.SizeBytes, time);
        var space = new SpaceGuard(replica, quota, host, time, logger);
        return new LocalPartition(
            replica, host.Default, identity, space, budgets, _uses, _pending, shown, _reads, _checks, memory, options);
    }
}
