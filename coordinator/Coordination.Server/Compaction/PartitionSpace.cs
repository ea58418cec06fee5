using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.Server.Compaction;

/// <summary>
/// Makes space in one replica when its quota, or the memory or disk of its member, is nearly full. It first gives back what earlier
/// compactions have freed. If no retention is set, it then compacts the older half of the history, and after that all but the last minutes.
/// It also ends alarms NOSPACE once enough space is free. Only the replica's keeper uses it.
/// </summary>
internal sealed partial class PartitionSpace(PartitionReplica replica, NodeOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>A store that stays nearly full is rewritten when it has grown by this share of its limit.</summary>
    private const double GrowthShare = 0.05;

    /// <summary>Otherwise, it is rewritten after a pause: the duration of the last rewrite times this factor.</summary>
    private const int PauseFactor = 30;

    /// <summary>How long a member waits after its start before it disarms alarms.</summary>
    public static readonly TimeSpan StartingMax = TimeSpan.FromSeconds(15);

    /// <summary>The wait after a compaction. It is short, so that a member in a crash loop can still disarm its alarm.</summary>
    private static readonly TimeSpan CompactedWait = TimeSpan.FromSeconds(1);

    /// <summary>How long an absent member's alarm keeps blocking writes. This is long enough for a restart.</summary>
    private static readonly TimeSpan AbsenceMax = TimeSpan.FromMinutes(1);

    private readonly SpaceAlarms _alarms = new(
        replica, options.AutoCompaction.KeptWhenFull > AbsenceMax ? AbsenceMax : options.AutoCompaction.KeptWhenFull, time, logger);

    private readonly RecentRevisions? _recent = options.AutoCompaction.KeptWhenFull is { } kept ? new RecentRevisions(kept, time) : null;

    /// <summary>The reference is weak, because a view keeps the keys in memory while a snapshot replaces them.</summary>
    private readonly WeakReference<StoreView?> _measuredView = new(null);
    private bool _hasHalved;
    private bool _isUnfinished;
    private long? _startedAt;
    private (long Timestamp, TimeSpan Duration, double Share, long Revision, ulong Index) _lastReclaim;

    /// <summary>Gets the size of the store as it was last measured.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>Gets a value that indicates whether time alone can change the result of a round. Otherwise only a write can.</summary>
    public bool NeedsRounds => _isUnfinished || _hasHalved || OwnLedger.Share >= SpaceLedger.RelievedShare || _alarms.IsAnyActive;

    private bool IsMeasured => _measuredView.TryGetTarget(out var view) && view == replica.View;

    /// <summary>Gets the ledger without the resources that all replicas share.</summary>
    private SpaceLedger OwnLedger => new() { StoreBytes = SizeBytes, QuotaBytes = options.QuotaBytes };

    /// <summary>Makes space if it is short. Returns whether it was.</summary>
    /// <param name="readShared">Reads the ledger of the member without this replica's store.</param>
    /// <param name="stopping">Ends the waits.</param>
    /// <param name="isChosen">
    /// Whether the replica makes space for the memory and the disk, which all replicas share. Otherwise only its quota counts.
    /// </param>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public async Task<bool> KeepAsync(Func<SpaceLedger> readShared, CancellationToken stopping, bool isChosen = true)
    {
        _isUnfinished = true;
        _recent?.Note(replica.View.Revision);

        // Reading the size takes too long for a thousand idle partitions.
        if (!IsMeasured || Read().StoreShare >= SpaceLedger.RelievedShare)
        {
            await MeasureAsync();
        }

        var isShort = (isChosen ? Read() : OwnLedger).Shortage != SpaceReason.None
            && replica.View.Ownership.Phase == PartitionPhase.Serving;
        if (isShort)
        {
            await MakeSpaceAsync(Read, stopping);
        }

        _startedAt ??= time.GetTimestamp();
        var running = time.GetElapsedTime(_startedAt.Value);
        var isStarting = _recent is null || (_recent.Aged is null && running < StartingMax);
        var isDue = !isStarting
            || (_recent is not null && !replica.HasRaisedNoSpace && replica.View.CompactRevision > 0 && running >= CompactedWait);
        await ReserveMarks.UpdateAsync(replica, Read()).WaitAsync(stopping);
        await _alarms.DisarmAsync(Read(), isDue, stopping);
        _hasHalved &= Read().Share >= SpaceLedger.RelievedShare;
        _isUnfinished = false;
        return isShort;

        SpaceLedger Read() => readShared() with { StoreBytes = SizeBytes, QuotaBytes = options.QuotaBytes };
    }

    private async Task MakeSpaceAsync(Func<SpaceLedger> read, CancellationToken stopping)
    {
        // Another member or a client may have compacted enough.
        await ReclaimAsync(read, isUrgent: _alarms.IsOwnActive || read().DiskShare >= SpaceLedger.WritableShare, stopping);
        var ledger = read();
        var (oldest, newest) = (Math.Max(1, replica.View.CompactRevision), replica.View.Revision);

        // Waiting for a partition without a leader would delay the others.
        var canCompact = options.AutoCompaction.CompactsWhenFull && replica.GetStatus().Leader != 0;
        if (ledger.Shortage == SpaceReason.None || !canCompact || _recent?.Aged is not { } aged || aged <= oldest)
        {
            return;
        }

        // The first half can be without changes, because revisions can jump. The second step does not depend on their numbers.
        var isFirst = !_hasHalved;
        var revision = isFirst ? Math.Min(aged, oldest + ((newest - oldest + 1) / 2)) : aged;
        var outcome = await replica.ProposeAsync(new CompactCommand(revision)).WaitAsync(stopping);
        if (outcome is not { End: ProposalEnd.Applied, Result.Error: ApplyError.None })
        {
            // Another member was faster, or the next round tries again.
            return;
        }

        _hasHalved = true;
        var resource = ledger.Shortage switch { SpaceReason.Memory => "memory", SpaceReason.Disk => "disk", _ => "quota" };
        LogCompacted(logger, replica.Partition, revision, resource, (int)(100 * ledger.Share));
        await ReclaimAsync(read, isUrgent: isFirst, stopping);
    }

    /// <summary>Waits until compacted history has left the memory, and the store if that is short of space.</summary>
    private async Task ReclaimAsync(Func<SpaceLedger> read, bool isUrgent, CancellationToken stopping)
    {
        // Leases and users have no history, so any change can have freed space.
        var (revision, index) = (replica.View.RemovalRevision, replica.GetStatus().AppliedIndex);
        if (!replica.FreedSpace.IsPending && !(_alarms.IsOwnActive && index != _lastReclaim.Index))
        {
            return;
        }

        // A rewrite that lacked disk space is repeated only after the pause.
        await replica.CompactionFinishedAsync().WaitAsync(stopping);
        var isDue = (isUrgent && revision > _lastReclaim.Revision) || read().StoreShare >= _lastReclaim.Share + GrowthShare
            || time.GetElapsedTime(_lastReclaim.Timestamp) >= _lastReclaim.Duration * PauseFactor;
        if (read().StoreShare >= SpaceLedger.ShortShare && isDue)
        {
            var began = time.GetTimestamp();
            await replica.FreedSpace.RewriteAsync().WaitAsync(stopping);
            await MeasureAsync();
            _lastReclaim = (time.GetTimestamp(), time.GetElapsedTime(began), read().StoreShare, revision, index);
        }
    }

    /// <summary>The store reports its size under a lock that a hung disk can hold.</summary>
    private async Task MeasureAsync()
    {
        _measuredView.SetTarget(replica.View);
        SizeBytes = await Task.Run(() => replica.SizeBytes);
    }

    [LoggerMessage(
        5203, LogLevel.Warning,
        "compacted partition {Partition} to revision {Revision}, because the {Resource} of this member was {Percent}% full; set "
        + "--auto-compaction-retention to choose how much history is kept")]
    private static partial void LogCompacted(ILogger logger, uint partition, long revision, string resource, int percent);
}
