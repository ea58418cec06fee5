using Coordination.Replication.Directories;
using Coordination.Replication.Health;
using Coordination.Storage.Committing;

namespace Coordination.Replication.Hosting;

/// <summary>Finds the longest wait of a host for its disks, without using them.</summary>
internal sealed class DiskSampler(GroupCommitter committer, FreeSpaceReader freeSpace, string directory)
{
    /// <summary>The shortest wait that counts as a stall, however short the election timeout is.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromSeconds(1);

    private readonly string _directory = Path.GetFullPath(directory);
    private readonly string _log = Path.GetFullPath(Path.Combine(directory, DataFolders.Log));
    private readonly string _states = Path.GetFullPath(Path.Combine(directory, DataFolders.State));

    /// <summary>Returns the number of ticks after which a disk is stalled.</summary>
    public static int StallTicksOf(PartitionReplicaOptions options) =>
        Math.Max(options.ElectionTimeoutTicks, (int)(StallMin / options.TickInterval));

    public DiskSample Take(IReadOnlyList<HostedPartition> hosted)
    {
        var sample = new DiskSample(committer.Waited, _log, committer.LastSyncDuration);
        if (freeSpace.Waited is var reading && reading > sample.Waited)
        {
            sample = sample with { Waited = reading, Folder = _directory };
        }

        for (var i = 0; i < hosted.Count; i++)
        {
            var waited = hosted[i].Loop.StoreWaited;
            sample = waited > sample.Waited ? sample with { Waited = waited, Folder = _states } : sample;
        }

        return sample;
    }
}
