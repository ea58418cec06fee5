using Coordination.Partitioning.Stores;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Proto = Coordination.Protocol.Etcd;

namespace Coordination.Api.Requests.Translation;

/// <summary>From requests that were checked to operations of the state machine. The only way in.</summary>
internal static class RequestTranslation
{
    public static PutOperation ToOperation(Proto.PutRequest request) => new(
        Bytes.ToArray(request.Key), request.Value.Memory, request.Lease, request.PrevKv, request.IgnoreValue, request.IgnoreLease);

    public static DeleteRangeOperation ToOperation(Proto.DeleteRangeRequest request) =>
        new(ToRange(request.Key, request.RangeEnd), request.PrevKv);

    public static RangeOperation ToOperation(Proto.RangeRequest request) => new(ToRange(request.Key, request.RangeEnd))
    {
        Revision = request.Revision,
        Limit = request.Limit,
        Order = (SortOrder)request.SortOrder,
        Target = (SortTarget)request.SortTarget,
        KeysOnly = request.KeysOnly,
        CountOnly = request.CountOnly,
        MinModRevision = request.MinModRevision,
        MaxModRevision = request.MaxModRevision,
        MinCreateRevision = request.MinCreateRevision,
        MaxCreateRevision = request.MaxCreateRevision,
    };

    /// <summary>Translates a read outside of a write. It never enters the log, so it can have filters that the log lacks.</summary>
    public static RangeOperation ToRead(Proto.RangeRequest request) =>
        request.LeasedOnly ? ToOperation(request) with { LeasedOnly = true } : ToOperation(request);

    /// <param name="request">The transaction.</param>
    /// <param name="isRead">Whether it only reads, so that its ranges are translated with <see cref="ToRead"/>.</param>
    public static TxnOperation ToOperation(Proto.TxnRequest request, bool isRead = false)
    {
        var comparisons = new Comparison[request.Compare.Count];
        for (var i = 0; i < comparisons.Length; i++)
        {
            comparisons[i] = ToComparison(request.Compare[i]);
        }

        return new TxnOperation(comparisons, ToOperations(request.Success, isRead), ToOperations(request.Failure, isRead));
    }

    private static Operation[] ToOperations(RepeatedField<Proto.RequestOp> requests, bool isRead)
    {
        var operations = requests.Count > 0 ? new Operation[requests.Count] : [];
        for (var i = 0; i < operations.Length; i++)
        {
            var request = requests[i];
            operations[i] = request.RequestCase switch
            {
                Proto.RequestOp.RequestOneofCase.RequestRange => isRead ? ToRead(request.RequestRange) : ToOperation(request.RequestRange),
                Proto.RequestOp.RequestOneofCase.RequestPut => ToOperation(request.RequestPut),
                Proto.RequestOp.RequestOneofCase.RequestDeleteRange => ToOperation(request.RequestDeleteRange),
                Proto.RequestOp.RequestOneofCase.RequestTxn => ToOperation(request.RequestTxn),
                _ => throw new ArgumentException("An operation says nothing, and was not refused.", nameof(requests)),
            };
        }

        return operations;
    }

    /// <summary>Operands count only for the target that they are meant for; for another the target is compared with nothing.</summary>
    private static Comparison ToComparison(Proto.Compare compare)
    {
        var target = (CompareTarget)compare.Target;
        var number = (target, compare.TargetUnionCase) switch
        {
            (CompareTarget.Version, Proto.Compare.TargetUnionOneofCase.Version) => compare.Version,
            (CompareTarget.Create, Proto.Compare.TargetUnionOneofCase.CreateRevision) => compare.CreateRevision,
            (CompareTarget.Mod, Proto.Compare.TargetUnionOneofCase.ModRevision) => compare.ModRevision,
            (CompareTarget.Lease, Proto.Compare.TargetUnionOneofCase.Lease) => compare.Lease,
            _ => 0,
        };

        // The property is empty when another member of the union is set.
        var value = target == CompareTarget.Value ? compare.Value.Memory : default;
        return new Comparison(ToRange(compare.Key, compare.RangeEnd), target, (CompareResult)compare.Result, number, value);
    }

    private static KeyRange ToRange(ByteString key, ByteString rangeEnd) => KeyRange.FromRequest(key.Span, rangeEnd.Span);
}
