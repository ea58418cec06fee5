using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Requests.Space;

/// <summary>
/// Finds the purpose of a write that a full store has refused as data. Other purposes need log entries that earlier releases cannot read,
/// so everything is data until the upgrade is finalized. Thread-safe.
/// </summary>
internal sealed class SpaceUses(EtcdServiceOptions options, ClusterMembers members)
{
    private const long SessionKeyBytesMax = 8 << 10;
    private const int MarkerBytesMax = 128;

    /// <summary>Keys with longer leases are data that expires, such as the events of Kubernetes.</summary>
    private const long SessionTtlSecondsMax = 600;

    /// <summary>With a single partition, etcd's clients get etcd's refusal. With several, the keys can be in one that has space.</summary>
    public SpaceUse Classify(LeaseGrantRequest request, StoreView home) =>
        (request.ForSession || !home.Ownership.IsWhole) && members.CanUseReserves() ? SpaceUse.Lease : SpaceUse.Data;

    /// <param name="request">The transaction.</param>
    /// <param name="view">The state of its partition.</param>
    /// <param name="home">The replica of partition 0.</param>
    /// <exception cref="InvalidOperationException">That replica has stopped.</exception>
    public async Task<SpaceUse> ClassifyAsync(TxnRequest request, StoreView view, PartitionReplica home)
    {
        var puts = PutsOf(request);
        if (options.IsExemptFromQuota is { } isExempt && puts.All(put => isExempt(put.Key.Memory)) && members.CanIgnoreQuota())
        {
            return SpaceUse.SiloMembership;
        }

        // An unknown key or lease is either new, or apply refuses the write with the error that the session needs.
        var leases = puts.Where(put => !IsDelayMarker(put, request))
            .Select(put => put.IgnoreLease ? view.FindLease(put.Key.Span) : put.Lease).OfType<long>().ToHashSet();
        var isOfSessions = !leases.Contains(0) && puts.All(put => SpaceCost.Of(put, view) <= SessionKeyBytesMax) && members.CanUseReserves()
            && !await home.QueryAsync(state => leases.Any(lease => state.FindLease(lease)?.TtlSeconds > SessionTtlSecondsMax))
                .ConfigureAwait(false);
        return isOfSessions ? SpaceUse.SessionKeys : SpaceUse.Data;
    }

    /// <summary>The marker of a lock delay outlives its holder, so it has no lease or a long one. Its write has a condition.</summary>
    private static bool IsDelayMarker(PutRequest put, TxnRequest request) =>
        request.Compare.Count > 0 && put.Key.Span.EndsWith(".delay"u8) && put.Value.Length <= MarkerBytesMax;

    private static IEnumerable<PutRequest> PutsOf(TxnRequest request) => request.Success.Concat(request.Failure).SelectMany(
        static operation => operation.RequestTxn is { } nested ? PutsOf(nested) : operation.RequestPut is { } put ? [put] : []);
}
