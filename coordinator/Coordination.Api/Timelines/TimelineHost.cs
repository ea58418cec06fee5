using Coordination.Partitioning.Members;
using Coordination.Replication.Hosting;

namespace Coordination.Api.Timelines;

/// <summary>The member of a node.</summary>
internal sealed class TimelineHost(PartitionHost store, ClusterMembers members) : ITimelineHost
{
    /// <inheritdoc/>
    public bool MarksLeaseEnds => members.CanMarkLeaseEnds();

    /// <inheritdoc/>
    public string GetMemberName(ulong member) => members.Find(member)?.Name is { Length: > 0 } name ? name : $"{member:x}";

    /// <inheritdoc/>
    public string? FindApplication(string user) => store.Default.View.Access.FindApplication(user)?.Name;

    /// <inheritdoc/>
    public string? FindLeaseOwner(long lease) => store.Default.FindLeaseOwner(lease);

    /// <inheritdoc/>
    public bool CanRead(string user, string name) => store.Default.View.Access.CanRead(user, TimelineNames.KeysOf(name));

    /// <inheritdoc/>
    public long ReadUsableDiskBytes() => store.ReadUsableDiskBytes();
}
