namespace Coordination.Replication.Proposals;

/// <summary>A proposal from the loop of a <see cref="LoopSignal"/>. It can continue on the applying thread, after the pass.</summary>
internal sealed class ScheduledProposal(EncodedCommand command, ReplicaCounters counters)
    : PendingProposal(command, counters, TaskCreationOptions.None), IThreadPoolWorkItem
{
    private ProposalOutcome _outcome;

    public void Execute() => ThreadPoolScheduler.RunAsInput(static proposal => proposal.SetResult(proposal._outcome), this);

    protected override void Complete(ProposalOutcome outcome)
    {
        _outcome = outcome;
        ThreadPoolScheduler.Instance.Schedule(this);
    }
}
