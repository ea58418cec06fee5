using Coordination.Api.Requests.Checks;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Requests.Space;

/// <summary>
/// Rejects writes that exceed the quota or the memory of this member, and raises the alarm NOSPACE. While the alarm is active, all members
/// reject writes that need space. Thread-safe.
/// </summary>
internal sealed partial class SpaceGuard(
    PartitionReplica replica, SpaceQuota quota, PartitionHost host, TimeProvider time, ILogger<SpaceGuard> logger)
{
    /// <summary>A write can always delete so many keys.</summary>
    private const long DeletedKeysMin = 10_000;

    /// <summary>The number of keys that a member with the least memory can delete at once.</summary>
    private const long DeletedKeysOfSmallMembers = 50_000;

    /// <summary>The memory for a deletion in the index, in the changes for the store, and in the events for watches.</summary>
    private const long DeletionBytes = 512;

    /// <summary>A larger write that does not fit says little about the store, so it raises no alarm.</summary>
    private const long AlarmBytesMax = 4L << 20;

    /// <summary>Smaller writes, such as those of locks, never wait for the memory of the log.</summary>
    private const long WaitingBytesMin = 1024;

    /// <summary>The usable disk space for each byte of pending writes: up to three copies, and the writes of other members.</summary>
    private const int DiskFactor = 8;

    private static readonly TimeSpan LogCheckInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DiskCheckInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>How long a write waits for the space that a compaction has freed, or for a cut of the log.</summary>
    private static readonly TimeSpan ReclaimWait = TimeSpan.FromSeconds(3);

    /// <summary>Size in bytes from which on the store does not grow; null for none.</summary>
    public long? QuotaBytes => quota.QuotaBytes;

    /// <summary>Takes so many bytes of the quota, or refuses. Deletions take 0 bytes, and need only some space in the log.</summary>
    public ValueTask UseAsync(long bytes)
    {
        if (!replica.HasDiskSpace(bytes))
        {
            throw new RefusedException(Refusals.OfLagging(replica));
        }

        if (!quota.TryUse(bytes))
        {
            return UseFreedAsync(bytes);
        }

        return CheckStateMemoryAsync(bytes);
    }

    /// <inheritdoc cref="PartitionHost.HasDiskSpaceFor"/>
    public bool FitsOwnDisk(long bytes) => host.HasDiskSpaceFor(bytes);

    /// <summary>
    /// Reserves space for a large write, or refuses the write. On a nearly full disk, it first waits for pending writes, because the
    /// measured free space does not include them yet.
    /// </summary>
    public async ValueTask TakeAsync(RequestMemory pending, int bytes)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            // A member with a full disk leaves the writes to the majority.
            var bytesMax = replica.Disk == DiskState.Free ? replica.UsableDiskBytes / DiskFactor : long.MaxValue;

            // Even a deletion needs space for its entry. One that the followers cannot store would block the compaction behind it.
            if (!replica.HasDiskSpace(bytes))
            {
                throw new RefusedException(Refusals.DiskFull);
            }

            if (pending.TryTake(bytes, bytesMax))
            {
                return;
            }

            if (bytesMax >= pending.BytesMax || time.GetElapsedTime(began) > ReclaimWait)
            {
                throw new RefusedException(Refusals.TooManyRequests);
            }

            await Task.Delay(DiskCheckInterval, time).ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether a write must call <see cref="WaitForLogAsync"/>.</summary>
    public bool IsLogFull(long bytes) => bytes >= WaitingBytesMin && host.IsLogMemoryFull(replica.Partition);

    /// <summary>Waits until the log has memory for a write, or refuses.</summary>
    public async ValueTask WaitForLogAsync(long bytes)
    {
        var began = time.GetTimestamp();
        while (IsLogFull(bytes))
        {
            if (time.GetElapsedTime(began) > ReclaimWait)
            {
                throw new RefusedException(Refusals.TooManyRequests);
            }

            await Task.Delay(LogCheckInterval, time).ConfigureAwait(false);
        }
    }

    /// <summary>Rejects a write that loads or deletes so many keys that it could exhaust the memory of a member.</summary>
    public void CheckMemory(Operation operation)
    {
        var bytes = replica.View.EstimateLoadedBytes(operation);
        if (bytes > replica.ResultBytesMax)
        {
            throw new RefusedException(RequestRefusals.DescribeLoad(bytes, replica.ResultBytesMax));
        }

        var keys = replica.View.CountDeletions(operation);
        if (keys <= DeletedKeysMin)
        {
            return;
        }

        // This member does not know the memory of the others, except that one of them has little.
        var keysMax = Math.Max(DeletedKeysMin, host.SpareMemoryBytes / DeletionBytes);
        if (replica.GetStatus().Alarms.Any(alarm => alarm.Kind == AlarmKind.NoSpace && alarm.Member != host.MemberId))
        {
            keysMax = Math.Min(keysMax, DeletedKeysOfSmallMembers);
        }

        if (keys > keysMax)
        {
            throw new RefusedException(RequestRefusals.DescribeDeletion(keys, keysMax));
        }
    }

    /// <summary>Tries again with the space that compactions have freed, before it raises the alarm.</summary>
    private async ValueTask UseFreedAsync(long bytes)
    {
        if (!replica.GetStatus().Alarms.Contains(new Alarm(host.MemberId, AlarmKind.NoSpace)))
        {
            var reclaiming = replica.FreedSpace.ReclaimAsync();
            await reclaiming.WaitAsync(ReclaimWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isReclaimed = reclaiming.IsCompleted;
            if (quota.TryUse(bytes))
            {
                await CheckStateMemoryAsync(bytes).ConfigureAwait(false);
                return;
            }

            if (!isReclaimed)
            {
                // An alarm would outlast the shortage.
                throw new RefusedException(Refusals.NoSpace);
            }
        }

        if (bytes > AlarmBytesMax)
        {
            throw new RefusedException(Refusals.NoSpace);
        }

        await RefuseAsync().ConfigureAwait(false);
    }

    private ValueTask CheckStateMemoryAsync(long bytes) =>
        bytes > 0 && host.IsStateMemoryFull ? RefuseForMemoryAsync() : ValueTask.CompletedTask;

    private async ValueTask RefuseForMemoryAsync()
    {
        await host.RaiseStateMemoryAlarmAsync(replica).ConfigureAwait(false);
        throw new RefusedException(Refusals.NoSpace);
    }

    private async ValueTask RefuseAsync()
    {
        var alarm = new Alarm(host.MemberId, AlarmKind.NoSpace);
        if (!replica.GetStatus().Alarms.Contains(alarm))
        {
            // However it ends, the request is refused: if the alarm could not be raised, the next request will.
            var outcome = await replica.RaiseNoSpaceAsync().ConfigureAwait(false);
            if (outcome.End == ProposalEnd.Applied)
            {
                LogRaised(replica.Partition, replica.SizeBytes, quota.QuotaBytes);
            }
        }

        throw new RefusedException(Refusals.NoSpace);
    }

    [LoggerMessage(3001, LogLevel.Warning,
        "partition {Partition} has {SizeBytes} of the {QuotaBytes} bytes of its quota: it refuses requests that need space. Delete keys "
        + "or compact it, or raise --quota-backend-bytes. Then disarm the alarm NOSPACE")]
    private partial void LogRaised(uint partition, long sizeBytes, long? quotaBytes);
}
