using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;

namespace Coordination.Api.Requests.Space;

/// <summary>
/// Selects the transactions that a full store accepts. A store inside an application needs them for the membership of the silos: otherwise
/// the application could not start, and so could not free any space. Thread-safe.
/// </summary>
internal sealed class QuotaExemption(EtcdServiceOptions options, ClusterMembers members)
{
    /// <summary>Returns whether a transaction writes only exempt keys, and every replica can apply it as such.</summary>
    public bool Covers(TxnRequest request) =>
        options.IsExemptFromQuota is { } isExempt && WritesOnly(request, isExempt) && members.CanIgnoreQuota();

    private static bool WritesOnly(TxnRequest request, Func<ReadOnlyMemory<byte>, bool> isExempt) =>
        request.Success.Concat(request.Failure)
            .All(operation => operation.RequestTxn is null && (operation.RequestPut is not { } put || isExempt(put.Key.Memory)));
}
