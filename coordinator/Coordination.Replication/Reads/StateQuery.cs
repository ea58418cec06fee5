using Coordination.StateMachine;

namespace Coordination.Replication.Reads;

/// <summary>A query that waits for the replica's loop, which runs it between commands.</summary>
internal sealed class StateQuery<T>(Func<PartitionState, T> query)
    : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    /// <summary>Runs the query on the state, which is null if the replica has stopped.</summary>
    public void Run(PartitionState? state)
    {
        if (state is null)
        {
            TrySetException(new ReplicaStoppedException());
            return;
        }

        try
        {
            TrySetResult(query(state));
        }
        catch (Exception failure)
        {
            // A part of the state may have changed, so the replica stops, too.
            TrySetException(failure);
            throw;
        }
    }
}
