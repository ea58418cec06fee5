using Coordination.Replication;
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
    /// <summary>The share of a limit from which space is made. Alerts and the doctor begin at 80%.</summary>
    public const double ShortShare = 0.75;

    /// <summary>The share below which a shortage is over.</summary>
    public const double RelievedShare = 0.7;

    /// <summary>The share below which writes are accepted again.</summary>
    private const double WritableShare = 0.9;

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

    /// <summary>Gets or sets the size of the other stores on the disk.</summary>
    public long OtherStoresBytes { get; set; }

    /// <summary>Gets the share that all stores have of the disk space that they can grow into.</summary>
    public double DiskShare => (SizeBytes + OtherStoresBytes) / (1.0 + SizeBytes + OtherStoresBytes + replica.UsableDiskBytes);

    /// <summary>Gets a value that indicates whether time alone can change the result of a round. Otherwise only a write can.</summary>
    public bool NeedsRounds => _isUnfinished || _hasHalved || QuotaShare >= RelievedShare || _alarms.IsAnyActive;

    private bool IsMeasured => _measuredView.TryGetTarget(out var view) && view == replica.View;

    private double QuotaShare => options.QuotaBytes is { } quota ? (double)SizeBytes / quota : 0;

    private double StoreShare => Math.Max(QuotaShare, DiskShare);

    /// <summary>Makes space if it is short. Returns whether it was.</summary>
    /// <param name="memoryShare">The used share of the memory for all partitions.</param>
    /// <param name="measureMemory">Measures that share again.</param>
    /// <param name="stopping">Ends the waits.</param>
    /// <param name="isChosen">
    /// Whether the replica makes space for the memory and the disk, which all replicas share. Otherwise only its quota counts.
    /// </param>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public async Task<bool> KeepAsync(double memoryShare, Func<double> measureMemory, CancellationToken stopping, bool isChosen = true)
    {
        _isUnfinished = true;
        _recent?.Note(replica.View.Revision);

        // Reading the size takes too long for a thousand idle partitions.
        if (!IsMeasured || StoreShare >= RelievedShare)
        {
            Measure();
        }

        var isShort = (isChosen ? Math.Max(memoryShare, StoreShare) : QuotaShare) >= ShortShare
            && replica.View.Ownership.Phase == PartitionPhase.Serving;
        if (isShort)
        {
            await MakeSpaceAsync(measureMemory, stopping);
            memoryShare = measureMemory();
        }

        // A full disk raises no alarm.
        _startedAt ??= time.GetTimestamp();
        var running = time.GetElapsedTime(_startedAt.Value);
        var isStarting = _recent is null || (_recent.Aged is null && running < StartingMax);
        var isDue = !isStarting
            || (_recent is not null && !replica.HasRaisedNoSpace && replica.View.CompactRevision > 0 && running >= CompactedWait);
        await _alarms.DisarmAsync(isDue && Math.Max(memoryShare, QuotaShare) < WritableShare, stopping);
        _hasHalved &= Math.Max(memoryShare, StoreShare) >= RelievedShare;
        _isUnfinished = false;
        return isShort;
    }

    private async Task MakeSpaceAsync(Func<double> measureMemory, CancellationToken stopping)
    {
        // Another member or a client may have compacted enough.
        await ReclaimAsync(isUrgent: _alarms.IsOwnActive || DiskShare >= WritableShare, stopping);
        var memoryShare = measureMemory();
        var (oldest, newest) = (Math.Max(1, replica.View.CompactRevision), replica.View.Revision);
        var share = Math.Max(memoryShare, StoreShare);

        // Waiting for a partition without a leader would delay the others.
        var canCompact = options.AutoCompaction.CompactsWhenFull && replica.GetStatus().Leader != 0;
        if (share < ShortShare || !canCompact || _recent?.Aged is not { } aged || aged <= oldest)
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
        var resource = memoryShare > StoreShare ? "memory" : DiskShare > QuotaShare ? "disk" : "quota";
        LogCompacted(logger, replica.Partition, revision, resource, (int)(100 * share));
        await ReclaimAsync(isUrgent: isFirst, stopping);
    }

    /// <summary>Waits until compacted history has left the memory, and the store if that is short of space.</summary>
    private async Task ReclaimAsync(bool isUrgent, CancellationToken stopping)
    {
        // Leases and users have no history, so any change can have freed space.
        var (revision, index) = (replica.View.RemovalRevision, replica.GetStatus().AppliedIndex);
        if (!replica.FreedSpace.IsPending && !(_alarms.IsOwnActive && index != _lastReclaim.Index))
        {
            return;
        }

        // A rewrite that lacked disk space is repeated only after the pause.
        await replica.CompactionFinishedAsync().WaitAsync(stopping);
        var isDue = (isUrgent && revision > _lastReclaim.Revision) || StoreShare >= _lastReclaim.Share + GrowthShare
            || time.GetElapsedTime(_lastReclaim.Timestamp) >= _lastReclaim.Duration * PauseFactor;
        if (StoreShare >= ShortShare && isDue)
        {
            var began = time.GetTimestamp();
            await replica.FreedSpace.RewriteAsync().WaitAsync(stopping);
            Measure();
            _lastReclaim = (time.GetTimestamp(), time.GetElapsedTime(began), StoreShare, revision, index);
        }
    }

    private void Measure()
    {
        _measuredView.SetTarget(replica.View);
        SizeBytes = replica.SizeBytes;
    }

    [LoggerMessage(
        5203, LogLevel.Warning,
        "compacted partition {Partition} to revision {Revision}, because the {Resource} of this member was {Percent}% full; set "
        + "--auto-compaction-retention to choose how much history is kept")]
    private static partial void LogCompacted(ILogger logger, uint partition, long revision, string resource, int percent);
}
