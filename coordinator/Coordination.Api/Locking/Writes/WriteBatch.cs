using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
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

    /// <summary>Returns the transaction in the compact form; null unless all writes have that.</summary>
    public KeyWrites? TryCompact() => Writes.TrueForAll(static write => write.Step.Compact is not null)
        ? new KeyWrites([.. Writes.Select(static write => write.Step.Compact!.Value)])
        : null;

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
            Writes[i].Complete(StepResult.Of(own), own);
        }
    }

    /// <summary>Gives each write its part of the result of <see cref="TryCompact"/>.</summary>
    public void Complete(TxnResult result)
    {
        for (var i = 0; i < Writes.Count; i++)
        {
            Writes[i].Complete(new StepResult(result.Revisions[^1], ((TxnResult)result.Results[i]).Succeeded), response: null);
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

        Writes.ForEach(write => write.Fail(failure));
        return [];
    }
}
