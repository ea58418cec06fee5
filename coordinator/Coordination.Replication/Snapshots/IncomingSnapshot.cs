using System.Diagnostics;
using Coordination.Replication.Hosting;
using Coordination.Transport.Snapshots;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Snapshots;

/// <summary>One transfer of an incoming snapshot. Logs its progress.</summary>
internal sealed class IncomingSnapshot(
    IncomingSnapshots owner, PartitionHost host, SnapshotOffer offer, IncomingFiles files, ILogger logger) : IIncomingSnapshot
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly long _began = Stopwatch.GetTimestamp();
    private long _reported = Stopwatch.GetTimestamp();
    private bool _isOver;

    public long ResumeAt { get; } = files.Received;

    public ValueTask WriteAsync(ReadOnlyMemory<byte> chunk, CancellationToken cancellation)
    {
        files.Write(chunk.Span);
        if (Stopwatch.GetElapsedTime(_reported) >= ProgressInterval)
        {
            _reported = Stopwatch.GetTimestamp();
            ReplicaLog.ReceivingSnapshot(logger, offer.Partition.Value, files.Received >> 20, offer.TotalBytes >> 20);
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask CompleteAsync(CancellationToken cancellation)
    {
        _isOver = true;
        try
        {
            // An invalid snapshot must not reach the replica, which would have to stop.
            cancellation.ThrowIfCancellationRequested();
            await ThreadPoolScheduler.Instance.RunAsync(Check).ConfigureAwait(false);
        }
        catch
        {
            // The transfer fails, and the leader creates another copy.
            files.Discard();
            throw;
        }

        ReplicaLog.SnapshotReceived(logger, offer.Partition.Value, offer.TotalBytes >> 20, Stopwatch.GetElapsedTime(_began).TotalSeconds);
        host.Installing(offer.Partition, offer.Announcement, files.Directory);
    }

    public ValueTask DisposeAsync()
    {
        if (!_isOver)
        {
            owner.Keep(offer.Partition, files);
        }

        return ValueTask.CompletedTask;
    }

    private void Check()
    {
        files.Complete();
        host.CheckSnapshot(offer.Partition, files.Directory, offer.Announcement.Snapshot.Index);
    }
}
