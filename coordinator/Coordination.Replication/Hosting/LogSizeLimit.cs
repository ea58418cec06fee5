using Coordination.Storage.Committing;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Limits the write-ahead log that several partitions share. A replica cuts its log after many entries, so a quiet one would keep the
/// oldest segment, and with it all later ones. Only the host's ticks use it.
/// </summary>
internal sealed class LogSizeLimit(GroupCommitter committer, DiskSpace disk, bool isWitness, TimeProvider time)
{
    private const long LogBytesMax = 512L << 20;

    /// <summary>The number of replicas that flush in one round.</summary>
    private const int ReplicasMax = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Below the limit, old segments are trimmed so rarely that busy replicas get few additional flushes.</summary>
    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(30);

    private long _trimmedAt = time.GetTimestamp();
    private long _checkedAt = time.GetTimestamp();
    private int _checkedSegments;
    private Task _submitted = Task.CompletedTask;

    public void OnTick(HostedPartitions hosted)
    {
        if (hosted.All.Count < 2 || !_submitted.IsCompleted)
        {
            return;
        }

        // A release takes up to three rounds. Each new segment starts one, so that fast writes cannot fill the disk in that time.
        var log = committer.GetStatus();
        if (log.Segments <= _checkedSegments && time.GetElapsedTime(_checkedAt) < Interval)
        {
            return;
        }

        (_checkedAt, _checkedSegments) = (time.GetTimestamp(), log.Segments);
        if (log.Segments > 1 && log.SegmentBytes > Math.Min(LogBytesMax, disk.UsableBytes))
        {
            _submitted = ReleaseAsync(hosted, static loop => loop.ReleaseLog());
        }
        else if (log.Segments > 2 && !isWitness && time.GetElapsedTime(_trimmedAt) >= TrimInterval)
        {
            _trimmedAt = _checkedAt;
            _submitted = ReleaseAsync(hosted, static loop => loop.ShrinkLog(isUrgent: false));
        }
    }

    /// <summary>Leaves the thread of the ticks, because the committer's queue can be full. A log that has failed stops the host.</summary>
    private async Task ReleaseAsync(HostedPartitions hosted, Action<ReplicaLoop> cut) =>
        await Task.Run(() => Release(hosted, cut)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void Release(HostedPartitions hosted, Action<ReplicaLoop> cut) => committer.Purge(result =>
    {
        foreach (var partition in result.PinningOldestSegment.Take(ReplicasMax))
        {
            if (hosted.Find(partition) is { } replica)
            {
                cut(replica.Loop);
            }
        }
    });
}
