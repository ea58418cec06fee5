using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Hosting;
using Coordination.Server.Hosting;

namespace Coordination.Server.Cluster;

/// <summary>
/// The step of a start that raises the revisions, before clients are served: with <c>--raise-revisions</c>, and in a restored directory.
/// </summary>
internal static partial class RevisionStart
{
    /// <summary>Refuses a flag that would have no effect.</summary>
    /// <exception cref="NodeStartException">The options contradict each other.</exception>
    public static void Check(NodeOptions options)
    {
        if (options.RaiseRevisions && !options.ForceNewCluster)
        {
            throw new NodeStartException(
                "--raise-revisions works only with --force-new-cluster. If the member has already run with both flags, remove both.");
        }
    }

    /// <summary>Raises the revisions if this start is to do that. Partition 0 must have answered a linearizable read.</summary>
    /// <exception cref="NodeStartException">The store has the alarm CORRUPT, or the directory cannot be written.</exception>
    public static async Task RunAsync(LocalMember member, PartitionHost store, CancellationToken cancellationToken)
    {
        var raise = new RevisionRaise(store, member.Time, member.Loggers.CreateLogger<RevisionRaise>());
        try
        {
            if (member.Identity.RestoredRevision is { } restored)
            {
                await raise.RaiseRestoredAsync(restored, cancellationToken);
                member.Directory.Store(member.Identity with { RestoredRevision = null });
            }

            if (member.TakesOver && member.Options.RaiseRevisions)
            {
                await raise.RaiseAllAsync(cancellationToken);
            }
            else if (member.TakesOver)
            {
                LogNotRaised(member.Loggers.CreateLogger<RevisionRaise>());
            }
        }
        catch (RefusedException refusal)
        {
            throw new NodeStartException(
                $"The revisions cannot be raised: {refusal.Message}. Start the member without --raise-revisions, disarm the alarm "
                + "(etcdctl alarm disarm), and start it again with the flag.",
                refusal);
        }
    }

    [LoggerMessage(
        EventId = 5050, Level = LogLevel.Warning,
        Message = "revisions and fencing tokens of lost writes can be used again; to prevent that, start this member once more with "
            + "--force-new-cluster and --raise-revisions")]
    private static partial void LogNotRaised(ILogger logger);
}
