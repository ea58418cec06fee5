namespace Coordination.Replication.Proposals;

/// <summary>Lets replicas take several proposals of one thread in one pass, so that they share messages and a sync.</summary>
public static class ProposalBatch
{
    /// <summary>Runs code that proposes commands. It must not block, because the replicas wait until it returns.</summary>
    public static void Run(Action propose)
    {
        ArgumentNullException.ThrowIfNull(propose);
        ThreadPoolScheduler.BeginInput();
        try
        {
            propose();
        }
        finally
        {
            ThreadPoolScheduler.EndInput();
        }
    }
}
