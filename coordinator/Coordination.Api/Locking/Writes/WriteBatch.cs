using Coordination.Client;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.Locking.Writes;

/// <summary>Entries and releases that share a transaction, and so a log entry and a revision.</summary>
internal sealed class WriteBatch(QueuedWrite first)
{
    public List<QueuedWrite> Writes { get; } = [first];

    public bool ConflictsWith(LockStep step)
    {
        foreach (var write in Writes)
        {
            if (write.Step.ConflictsWith(step))
            {
                return true;
            }
        }

        return false;
    }

    public TxnRequest CreateRequest()
    {
        if (Writes is [var only])
        {
            return only.Step.Request;
        }

        var request = new TxnRequest { Success = { Capacity = Writes.Count } };
        foreach (var write in Writes)
        {
            request.Success.Add(new RequestOp { RequestTxn = write.Step.Request });
        }

        return request;
    }

    /// <summary>Gives each write its part of the response.</summary>
    public void Complete(TxnResponse response)
    {
        for (var i = 0; i < Writes.Count; i++)
        {
            var own = Writes.Count == 1 ? response : response.Responses[i].ResponseTxn;
            own.Header = response.Header;
            Writes[i].TrySetResult(own);
        }
    }

    /// <summary>
    /// Fails the writes. After a refusal, it returns a batch for each of them instead, because only one may lack its permission or lease.
    /// </summary>
    public List<WriteBatch> FailOrSplit(Exception failure)
    {
        if (Writes.Count > 1 && failure is RpcException refusal && CallFailure.KindOf(refusal) == FailureKind.Refused)
        {
            return Writes.ConvertAll(static write => new WriteBatch(write));
        }

        Writes.ForEach(write => write.TrySetException(failure is RpcException shared ? new RpcException(shared.Status) : failure));
        return [];
    }
}
