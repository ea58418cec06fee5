using Coordination.Silo.Partitions;

namespace Coordination.Silo.Hosting;

/// <summary>The node in the process of a silo. In an application, it can start and stop while the silo runs.</summary>
internal sealed class LocalNode(Func<IPartitionHosting?> find)
{
    /// <summary>Returns the replicas of the node; null while none runs.</summary>
    public IPartitionHosting? Find() => find();
}
