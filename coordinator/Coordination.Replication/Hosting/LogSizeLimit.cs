using Coordination.Storage.Committing;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Limits the write-ahead log that several partitions share. A replica cuts its log after many entries, so a quiet one would keep the
/// oldest segment, and with it all later ones. Only the host's ticks use it.
/// </summary>
internal sealed class LogSizeLimit(GroupCommitter committer, DiskSpace disk, TimeProvider time)
{
    private const long LogBytesMax = 512L << 20;

    /// <summary>The number of replicas that flush in one round.</summary>
    private const int ReplicasMax = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private long _checkedAt = time.GetTimestamp();
    private Task _submitted = Task.CompletedTask;

    public void OnTick(HostedPartitions hosted)
    {
        if (hosted.All.Count < 2 || !_submitted.IsCompleted || time.GetElapsedTime(_checkedAt) < Interval)
        {
            return;
        }

        _checkedAt = time.GetTimestamp();
        if (committer.GetStatus() is { Segments: > 1 } log && log.SegmentBytes > Math.Min(LogBytesMax, disk.UsableBytes))
        {
            _submitted = ReleaseAsync(hosted);
        }
    }

    /// <summary>Leaves the thread of the ticks, because the committer's queue can be full. A log that has failed stops the host.</summary>
    private async Task ReleaseAsync(HostedPartitions hosted) =>
        await Task.Run(() => Release(hosted)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void Release(HostedPartitions hosted) => committer.Purge(result =>
    {
        foreach (var partition in result.PinningOldestSegment.Take(ReplicasMax))
        {
            hosted.Find(partition)?.Loop.ReleaseLog();
        }
    });
}
