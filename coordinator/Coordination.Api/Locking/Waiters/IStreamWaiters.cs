using Coordination.Replication.Waiting;

namespace Coordination.Api.Locking.Waiters;

/// <summary>The member's waiter tables, as one lock stream uses them. Only <see cref="Wake"/> is thread-safe.</summary>
internal interface IStreamWaiters
{
    /// <summary>Returns whether the user may read all keys that decide about an operation, and they are in one partition.</summary>
    bool CanRead(WaitingOperation operation);

    /// <summary>Returns whether another waiter of this member already waits in an operation's queue.</summary>
    bool IsBehindWaiter(WaitingOperation operation);

    /// <summary>Returns the state of an operation, or null if it is not known yet. The operation is woken when that changes.</summary>
    /// <exception cref="Grpc.Core.RpcException">The store refuses to read the keys.</exception>
    WaiterState? Check(WaitingOperation operation);

    void Remove(WaitingOperation operation);

    /// <summary>Makes the stream's owner call <see cref="LockStreamServer.OnWoken"/>.</summary>
    void Wake(WaitingOperation operation);
}
