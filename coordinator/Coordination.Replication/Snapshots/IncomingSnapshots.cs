using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Transport.Snapshots;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The incoming snapshots, one for each partition. If a transfer breaks, its files remain, and the next transfer of the same snapshot
/// continues it. A transfer of another snapshot replaces it.
/// </summary>
internal sealed class IncomingSnapshots(ILogger logger) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, IncomingFiles> _interrupted = [];

    /// <summary>
    /// Starts or continues to receive a snapshot. Returns null without a replica of the partition, or without the space on the disk.
    /// </summary>
    public IIncomingSnapshot? Open(PartitionHost host, SnapshotOffer offer)
    {
        lock (_gate)
        {
            if (_interrupted.Remove(offer.Partition, out var files))
            {
                if (files.Belong(offer))
                {
                    return new IncomingSnapshot(this, host, offer, files, logger);
                }

                files.Discard();
            }
        }

        if (host.Disks.Own.FindMissingToReceive(offer.TotalBytes) is > 0 and var missing)
        {
            host.Find(offer.Partition)?.Loop.Refused(offer.Announcement, offer.TotalBytes, missing);
            return null;
        }

        return host.NewSnapshotDirectory(offer.Partition) is { } directory
            ? new IncomingSnapshot(this, host, offer, new IncomingFiles(directory, offer), logger)
            : null;
    }

    /// <summary>Keeps the files of an interrupted transfer.</summary>
    public void Keep(PartitionId partition, IncomingFiles files)
    {
        lock (_gate)
        {
            if (!_interrupted.TryAdd(partition, files))
            {
                // Another transfer has started in the meantime.
                files.Discard();
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (var files in _interrupted.Values)
            {
                files.Discard();
            }

            _interrupted.Clear();
        }
    }
}
