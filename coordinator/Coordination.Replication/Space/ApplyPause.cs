using Coordination.Raft;
using Coordination.Replication.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Space;

/// <summary>
/// Lets a replica wait before a committed entry whose changes do not fit on its disk. The store would fail, and again at each start. An
/// entry is never skipped or refused for this reason, so replicas stay equal. The replica still votes. Only its loop uses this.
/// </summary>
internal sealed partial class ApplyPause(RaftNode node, Applier applier, ReplicaMaintenance maintenance, DiskSpace? disk, ILogger logger)
{
    private volatile DiskShortage? _shortage;

    /// <summary>Gets the missing space; null if the replica does not wait. Thread-safe.</summary>
    public DiskShortage? Shortage => _shortage;

    /// <summary>Called after each batch of entries.</summary>
    public void OnApplied()
    {
        if (applier.WaitingBytes == 0)
        {
            End();
            return;
        }

        node.PauseApply();
        var missing = Math.Max(1, disk!.FindMissingToApply(applier.WaitingBytes));
        if (_shortage is null)
        {
            LogPaused(logger, applier.Partition, applier.State.AppliedIndex + 1, (missing >> 20) + 1);
        }

        _shortage = new DiskShortage(applier.Partition, IsForSnapshot: false, missing);
    }

    /// <summary>Called after one or more ticks.</summary>
    public void OnTick()
    {
        if (!node.IsApplyPaused || node.NeedsSnapshot)
        {
            // A snapshot has replaced the entry, or will.
            End();
        }
        else if (disk!.FindMissingToApply(applier.WaitingBytes) is > 0 and var missing)
        {
            _shortage = new DiskShortage(applier.Partition, IsForSnapshot: false, missing);
            maintenance.ReleaseLog(node, applier);
        }
        else
        {
            node.ResumeApply();
        }
    }

    private void End()
    {
        if (_shortage is not null)
        {
            _shortage = null;
            LogResumed(logger, applier.Partition);
        }
    }

    [LoggerMessage(
        2025, LogLevel.Error,
        "partition {PartitionId} cannot apply entry {Index}: the disk lacks {MissingMiB} MiB for its changes, such as the names of deleted"
        + " keys. Make the disk larger, or delete other files on it; the member then continues without a restart")]
    private static partial void LogPaused(ILogger logger, uint partitionId, ulong index, long missingMiB);

    [LoggerMessage(2026, LogLevel.Information, "partition {PartitionId} no longer waits for disk space to apply an entry")]
    private static partial void LogResumed(ILogger logger, uint partitionId);
}
