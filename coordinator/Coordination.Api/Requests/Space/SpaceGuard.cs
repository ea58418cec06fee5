using Coordination.Api.Requests.Checks;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Requests.Space;

/// <summary>
/// Rejects writes and raises the alarm NOSPACE as the replica's <see cref="SpaceLedger"/> says. It also limits the memory that a write
/// needs until it is applied. Thread-safe.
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

    private bool HasAlarm => replica.GetStatus().Alarms.Contains(new Alarm(host.MemberId, AlarmKind.NoSpace));

    /// <summary>Takes so many bytes of the quota, or refuses. Deletions take 0 bytes, and need only some space in the log.</summary>
    public ValueTask UseAsync(long bytes, SpaceUse use = SpaceUse.Data)
    {
        var ledger = ReadLedger(bytes, use);
        return ledger.FindRefusal(use, bytes) == SpaceReason.None ? ValueTask.CompletedTask : ReclaimOrRefuseAsync(ledger, bytes, use);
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
            var bytesMax = replica.WritableDiskBytes / DiskFactor;

            // Even a deletion needs space for its entry. One that the followers cannot store would block the compaction behind it.
            if (!replica.HasDiskSpace(bytes))
            {
                throw new RefusedException(Refusals.OfLagging(replica));
            }

            if (pending.TryTake(bytes, bytesMax))
            {
                return;
            }

            if (bytesMax >= pending.BytesMax || time.GetElapsedTime(began) > ReclaimWait)
            {
                throw new RefusedException(Refusals.Overloaded("too many large writes are in progress"));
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
                throw new RefusedException(Refusals.Overloaded("the log waits for a flush or for a slow follower"));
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

    /// <summary>Apply checks the alarms for data, because etcd reports other errors first.</summary>
    private SpaceLedger ReadLedger(long bytes, SpaceUse use) => host.Ledger with
    {
        IsDiskFull = !replica.HasDiskSpace(use == SpaceUse.SiloMembership ? 0 : bytes),
        StoreBytes = quota.Measure(bytes),
        QuotaBytes = quota.QuotaBytes,
        IsReserveClosed = use != SpaceUse.Data && ReserveMarks.IsClosed(replica),
    };

    /// <summary>Tries again with the space that compactions have freed, before it raises the alarm.</summary>
    private async ValueTask ReclaimOrRefuseAsync(SpaceLedger ledger, long bytes, SpaceUse use)
    {
        var isReclaiming = false;
        if (ledger.FindRefusal(use, bytes) == SpaceReason.Quota && !HasAlarm)
        {
            var reclaiming = replica.FreedSpace.ReclaimAsync();
            await reclaiming.WaitAsync(ReclaimWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (isReclaiming, ledger) = (!reclaiming.IsCompleted, ReadLedger(bytes, use));
        }

        if (ledger.FindRefusal(use, bytes) is not SpaceReason.None and var reason)
        {
            // During a rewrite, an alarm would outlast the shortage.
            await RaiseAsync(isReclaiming || HasAlarm ? SpaceReason.None : ledger.FindAlarm(bytes)).ConfigureAwait(false);
            throw new RefusedException(reason == SpaceReason.Disk ? Refusals.OfLagging(replica) : Refusals.NoSpace);
        }
    }

    /// <summary>The next refusal repeats a failed attempt.</summary>
    private async Task RaiseAsync(SpaceReason reason)
    {
        if (reason == SpaceReason.Memory)
        {
            await host.RaiseStateMemoryAlarmAsync(replica).ConfigureAwait(false);
        }
        else if (reason == SpaceReason.Quota && (await replica.RaiseNoSpaceAsync().ConfigureAwait(false)).End == ProposalEnd.Applied)
        {
            LogRaised(replica.Partition, replica.SizeBytes, quota.QuotaBytes);
        }
    }

    [LoggerMessage(3001, LogLevel.Warning,
        "partition {Partition} has {SizeBytes} of the {QuotaBytes} bytes of its quota: it refuses requests that need space. Delete keys "
        + "or compact it, or raise --quota-backend-bytes. Then disarm the alarm NOSPACE")]
    private partial void LogRaised(uint partition, long sizeBytes, long? quotaBytes);
}
