using Coordination.Protocol.Etcd;

namespace Coordination.Api.Locking;

/// <summary>One call of the KV service: a single step, or several writes as nested transactions.</summary>
internal sealed class StepBatch(uint partition, LockStep first)
{
    /// <summary>An empty operation that ends each merged transaction. It is recognized by reference, so no client can send it.</summary>
    private static readonly RequestOp MergedMark = new() { RequestTxn = new TxnRequest() };

    public uint Partition => partition;

    public List<LockStep> Steps { get; } = [first];

    public bool IsWrite => Steps[0].IsWrite;

    public bool IsConfirmation => Steps[0].Kind == StepKind.Confirmation;

    /// <summary>Returns whether a request consists of independent transactions that a lock stream has merged.</summary>
    public static bool IsMerged(TxnRequest request) => request.Success is [.., var last] && ReferenceEquals(last, MergedMark);

    public TxnRequest CreateRequest()
    {
        if (Steps is [var only])
        {
            return only.Request;
        }

        var request = new TxnRequest();
        Steps.ForEach(step => request.Success.Add(new RequestOp { RequestTxn = step.Request }));
        request.Success.Add(MergedMark);
        return request;
    }

    public TxnResponse GetResult(TxnResponse response, int step) => Steps.Count == 1 ? response : response.Responses[step].ResponseTxn;
}
