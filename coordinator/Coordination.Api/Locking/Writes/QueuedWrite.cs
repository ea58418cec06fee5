using Coordination.Partitioning.Access;
using Coordination.Protocol.Etcd;

namespace Coordination.Api.Locking.Writes;

/// <summary>An entry or a release that waits for its transaction. Its continuation runs on the completing thread.</summary>
/// <param name="step">The write.</param>
/// <param name="due">The timestamp from which it waits for no other write.</param>
internal sealed class QueuedWrite(LockStep step, long due) : TaskCompletionSource<TxnResponse>
{
    public LockStep Step => step;

    public long Due => due;

    public ICaller? Caller { get; init; }
}
