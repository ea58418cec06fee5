using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Google.Protobuf.Collections;

namespace Coordination.Api.Requests.Space;

/// <summary>How much space a request takes, by etcd's rule of thumb, in bytes; 0 for what never needs any.</summary>
internal static class SpaceCost
{
    /// <summary>What a lease takes.</summary>
    public const long LeaseBytes = 64;

    private const long KeyBytes = 256;

    /// <summary>A put that keeps its value stores that value again. Its size is taken from <paramref name="view"/>.</summary>
    public static long Of(PutRequest request, StoreView? view = null) =>
        KeyBytes + request.Key.Length + (request.IgnoreValue ? view?.GetValueLength(request.Key.Span) ?? 0 : request.Value.Length);

    /// <summary>The branch that takes more. Unlike in etcd, nested transactions count.</summary>
    public static long Of(TxnRequest request, StoreView? view = null) => Math.Max(Of(request.Success, view), Of(request.Failure, view));

    public static long Of(in KeyWrite write) => write.IsPut ? KeyBytes + write.Key.Length + write.Value.Length : 0;

    /// <summary>The size of new rows, and the growth of the others. Rows have no history.</summary>
    public static long Of(IReadOnlyList<MetadataWrite> writes, MetadataSnapshot current) => writes.Sum(write =>
        write.Value is not { } value ? 0
        : current.Rows.TryGetValue(write.Key, out var row) ? Math.Max(0, value.Length - row.Value.Length)
        : KeyBytes + write.Key.Length + value.Length);

    private static long Of(RepeatedField<RequestOp> operations, StoreView? view)
    {
        long cost = 0;
        for (var i = 0; i < operations.Count; i++)
        {
            cost += operations[i].RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestPut => Of(operations[i].RequestPut, view),
                RequestOp.RequestOneofCase.RequestTxn => Of(operations[i].RequestTxn, view),
                _ => 0,
            };
        }

        return cost;
    }
}
