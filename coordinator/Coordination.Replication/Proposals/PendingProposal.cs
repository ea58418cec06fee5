namespace Coordination.Replication.Proposals;

/// <summary>A pending proposal. Continuations never run on the replica's loop.</summary>
internal class PendingProposal(
    EncodedCommand command, ReplicaCounters? counters = null,
    TaskCreationOptions options = TaskCreationOptions.RunContinuationsAsynchronously) : TaskCompletionSource<ProposalOutcome>(options)
{
    public EncodedCommand Command { get; } = command;

    /// <summary>Gets or sets the tick at which the proposal times out.</summary>
    public long DeadlineTick { get; set; }

    public bool HasEnded { get; private set; }

    /// <summary>Completes the proposal, and counts it if it failed. Only the replica's loop calls it.</summary>
    public new bool TrySetResult(ProposalOutcome outcome)
    {
        if (HasEnded)
        {
            return false;
        }

        Complete(outcome);
        HasEnded = true;
        if (outcome.End != ProposalEnd.Applied)
        {
            counters?.OnProposalFailed();
        }

        return true;
    }

    protected virtual void Complete(ProposalOutcome outcome) => base.TrySetResult(outcome);
}
