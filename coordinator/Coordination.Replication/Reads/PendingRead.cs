namespace Coordination.Replication.Reads;

/// <summary>A pending read. Continuations never run on the replica's loop.</summary>
internal sealed class PendingRead(TaskCreationOptions options = TaskCreationOptions.RunContinuationsAsynchronously)
    : TaskCompletionSource<LinearizableRead>(options)
{
    /// <summary>Gets or sets the tick at which the read times out.</summary>
    public long DeadlineTick { get; set; }
}
