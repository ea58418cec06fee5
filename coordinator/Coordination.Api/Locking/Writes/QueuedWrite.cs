using Coordination.Partitioning.Access;
using Coordination.Protocol.Etcd;

namespace Coordination.Api.Locking.Writes;

/// <summary>An entry or a release that waits for its transaction. It ends once, and one thread at a time uses it.</summary>
/// <param name="step">The write.</param>
internal class QueuedWrite(LockStep step)
{
    public LockStep Step => step;

    /// <summary>Gets or sets the timestamp from which it waits for no other write.</summary>
    public long Due { get; set; }

    public virtual ICaller? Caller => null;

    public bool HasEnded { get; private set; }

    public StepResult Result { get; private set; }

    public Exception? Failure { get; private set; }

    /// <param name="result">The result.</param>
    /// <param name="response">Its message; null if the step has run in the compact form.</param>
    public void Complete(StepResult result, TxnResponse? response)
    {
        if (!HasEnded)
        {
            (HasEnded, Result) = (true, result);
            OnEnded(response);
        }
    }

    public void Fail(Exception failure)
    {
        if (!HasEnded)
        {
            (HasEnded, Failure) = (true, failure);
            OnEnded(response: null);
        }
    }

    /// <summary>Called on the completing thread, which can be that of a replica.</summary>
    protected virtual void OnEnded(TxnResponse? response)
    {
    }
}
