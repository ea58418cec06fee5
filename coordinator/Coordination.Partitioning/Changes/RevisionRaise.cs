using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.Replication.Repairs;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Raises revisions to the <see cref="RevisionFloor"/> when a store continues from older data. Thread-safe.
/// </summary>
internal sealed partial class RevisionRaise(PartitionHost host, TimeProvider time, ILogger<RevisionRaise> logger)
{
    private const int CheckpointsMax = 1_000;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the revision at which data continue, and warns if the clock cannot give it.</summary>
    /// <param name="known">The last revision of the data.</param>
    public long ChooseFloor(long known)
    {
        var now = time.GetUtcNow();
        var floor = RevisionFloor.After(known, now);
        if (RevisionFloor.IsClockWrong(known, now))
        {
            LogWrongClock(now, known, floor);
        }

        return floor;
    }

    /// <summary>
    /// Raises the revision of a restored cluster, unless another member has done that. Each member calls it before it serves clients, and
    /// the first command in the log decides for all.
    /// </summary>
    /// <param name="restored">The revision of the restored state.</param>
    /// <param name="cancellationToken">Cancels the wait for a majority.</param>
    /// <exception cref="RefusedException">The store refuses all changes.</exception>
    public async Task RaiseRestoredAsync(long restored, CancellationToken cancellationToken)
    {
        var replica = host.Default;
        if (replica.View.CompactRevision <= restored)
        {
            await ApplyAsync(replica, new RaiseRevisionCommand(restored, ChooseFloor(restored)), cancellationToken).ConfigureAwait(false);
            LogRaised(restored, replica.View.CompactRevision);
        }
    }

    /// <summary>
    /// Raises the revisions of all partitions here, after this member has become their only one. The prefix of a lost partition returns to
    /// one of them, so its revisions are covered, too. As after a restore, all leases become unconfirmed.
    /// </summary>
    /// <exception cref="RefusedException">A partition refuses all changes.</exception>
    public async Task RaiseAllAsync(CancellationToken cancellationToken)
    {
        PartitionReplica[] replicas = [.. host.Partitions];
        await Task.WhenAll(replicas.Select(replica => LeadAsync(replica, cancellationToken))).ConfigureAwait(false);
        var known = replicas.Max(static replica => replica.View.Revision);
        var command = new RaiseRevisionCommand(known, ChooseFloor(known));
        await Task.WhenAll(replicas.Select(replica => ApplyAsync(replica, command, cancellationToken))).ConfigureAwait(false);
        var leases = await host.Default.QueryAsync(static state => state.Leases).ConfigureAwait(false);
        var marks = leases.Select(static one => new LeaseRemaining(one.Id, StoredLease.Restored(one.Id, one.TtlSeconds).RemainingSeconds));
        foreach (var some in marks.Chunk(CheckpointsMax))
        {
            await ApplyAsync(host.Default, new LeaseCheckpointCommand(some), cancellationToken).ConfigureAwait(false);
        }

        LogRaised(known, command.Revision);
    }

    /// <summary>Waits until a replica without other members has applied its log.</summary>
    public static async Task LeadAsync(PartitionReplica replica, CancellationToken cancellationToken)
    {
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            replica.Campaign();
        }
        while (!(await replica.ReadAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(false)).IsConfirmed);
    }

    private async Task ApplyAsync(PartitionReplica replica, Command command, CancellationToken cancellationToken)
    {
        ProposalOutcome outcome;
        while ((outcome = await replica.ProposeAsync(command).WaitAsync(cancellationToken).ConfigureAwait(false)).End
            is not ProposalEnd.Applied)
        {
            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }

        if (outcome.Result.Error != ApplyError.None)
        {
            throw PartitionRefusals.Refuse(
                RefusalKind.FailedPrecondition, $"partition {replica.Partition} refuses to raise its revision ({outcome.Result.Error})");
        }
    }

    [LoggerMessage(
        3090, LogLevel.Information,
        "revisions continue at {Revision} after {Known}, so that fencing tokens grow; the earlier history is compacted")]
    private partial void LogRaised(long known, long revision);

    [LoggerMessage(
        3091, LogLevel.Warning,
        "the clock ({Time}) is wrong or behind revision {Known}, so revisions continue at {Revision}; check that this is above the last "
        + "fencing token that clients have used, and set the clock")]
    private partial void LogWrongClock(DateTimeOffset time, long known, long revision);
}
