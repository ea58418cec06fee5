using Coordination.Replication.Capacity;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Commands;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Limits the memory for the states of a host's replicas, so that the process can load them again at its next start. At the limit, it
/// raises the alarm NOSPACE of this member in the partitions that grow. All members then reject writes that need space, also those that
/// have more memory and accepted them. Thread-safe.
/// </summary>
internal sealed class StateMemoryLimit(PartitionHostOptions options, PartitionLifecycle lifecycle, HostActivity activity, ILogger logger)
{
    private readonly Alarm _alarm = new(options.MemberId, AlarmKind.NoSpace);

    /// <summary>Gets the approximate memory of all states.</summary>
    public long UsedBytes
    {
        get
        {
            long bytes = 0;
            foreach (var hosted in lifecycle.Hosted.All)
            {
                bytes += hosted.Replica.View.MemoryBytes;
            }

            return bytes;
        }
    }

    /// <summary>Gets the ledger of the memory. The running sum lags by a pass, so the states are measured before a refusal.</summary>
    public SpaceLedger Ledger => Estimate is { IsMemoryFull: false } ledger ? ledger : Estimate with { MemoryBytes = UsedBytes };

    /// <summary>Gets a value that indicates whether a state can stay while a snapshot is loaded, which may reach the limit.</summary>
    public bool FitsSecondState => UsedBytes <= options.StateMemoryBytesMax / 4;

    private SpaceLedger Estimate => new() { MemoryBytes = activity.MemoryBytes, MemoryBytesMax = options.StateMemoryBytesMax };

    /// <summary>Called at each tick with the replicas that have run since the last one.</summary>
    public void OnTick(IReadOnlyList<HostedPartition> active)
    {
        foreach (var hosted in active)
        {
            // In this order, the sum includes the growth.
            var bytes = hosted.Replica.Activity.MemoryBytes;
            if (bytes > hosted.CheckedMemoryBytes && Estimate.IsMemoryFull)
            {
                // Not on this thread, because a proposal can run a pass of the replica. A failed attempt is repeated with the next write.
                _ = Task.Run(() => Task.WhenAll(RaiseAsync(hosted.Replica), ReserveMarks.UpdateAsync(hosted.Replica, Ledger)));
            }

            hosted.CheckedMemoryBytes = bytes;
        }
    }

    /// <summary>Raises the alarm in a partition, unless it is active.</summary>
    public async Task RaiseAsync(PartitionReplica replica)
    {
        if (replica.GetStatus().Alarms.Contains(_alarm))
        {
            return;
        }

        var outcome = await replica.RaiseNoSpaceAsync().ConfigureAwait(false);
        if (outcome.End == ProposalEnd.Applied)
        {
            ReplicaLog.StateMemoryFull(logger, replica.Partition, UsedBytes >> 20, options.StateMemoryBytesMax >> 20);
        }
    }
}
