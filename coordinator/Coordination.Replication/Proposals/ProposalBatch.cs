namespace Coordination.Replication.Proposals;

/// <summary>Groups the proposals of one thread, so that replicas send them in one message and sync them together.</summary>
public static class ProposalBatch
{
    /// <summary>Runs code that proposes commands. It must not block, because the replicas wait until it returns.</summary>
    public static void Run(Action propose)
    {
        ArgumentNullException.ThrowIfNull(propose);
        ThreadPoolScheduler.RunAsInput(static run => run(), propose);
    }
}
