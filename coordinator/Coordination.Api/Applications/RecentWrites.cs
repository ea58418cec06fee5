using Coordination.Api.Administration;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>
/// Counts the writes of an application for its budget <c>history</c>. By default, members compact only when they lack space. So a write
/// stops counting as soon as they could compact it, and no application makes them compact the history of others early. Thread-safe.
/// </summary>
internal sealed class RecentWrites(ApplicationReplicas replicas, RevisionTimes times, EtcdServiceOptions options)
{
    /// <summary>Gets what an application can do when that budget is used up.</summary>
    public string Remedy { get; } = options.SelfCompactionAge is { } age
        ? FormattableString.Invariant($"write less than that in {Math.Ceiling(age.TotalSeconds)} seconds")
        : "wait for the next compaction";

    public long Count(StoredApplication application) => replicas.Of(application).Sum(replica => Count(replica, application.Name));

    private long Count(PartitionReplica replica, string application)
    {
        var aged = options.SelfCompactionAge is { } age ? times.FindAgedRevision(replica.Partition, age) : 0;
        return replica.Writes.CountAfter(application, Math.Max(aged, replica.View.CompactRevision));
    }
}
