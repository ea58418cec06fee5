using Coordination.Replication.Directories;
using Coordination.Replication.Health;
using Coordination.Storage.Committing;
using Coordination.Storage.State;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>The parts of a host that watch its disk: the free space, the size of the log, and stalls.</summary>
internal sealed class HostDisk : IDisposable
{
    private static readonly TimeSpan FreeSpaceTimeout = TimeSpan.FromMilliseconds(100);

    private readonly FreeSpaceReader _freeSpace;
    private readonly DiskSampler _sampler;
    private readonly LogSizeLimit _logSize;
    private readonly Func<HostedPartitions> _hosted;

    public HostDisk(
        PartitionHostOptions options, GroupCommitter committer, StoreMemory memory, Func<HostedPartitions> hosted, HostActivity activity,
        TimeProvider time, ILogger logger)
    {
        _hosted = hosted;
        _freeSpace = new FreeSpaceReader(() => DataFolders.ReadFreeBytes(options.DataDirectory), FreeSpaceTimeout);
        var space = new DiskSpace(_freeSpace.Read, () => memory.UnflushedBytes, time, logger)
        {
            IsLogWaiting = () => committer.IsWaitingForSpace,
            ReadDeletionBytes = () => activity.DeletionBytes,
            UnflushedBytesMax = memory.UnflushedBytesMax,
        };
        Members = new MemberDisks(options.MemberId, space, options.Network, time) { MayHaveShortage = () => activity.HasShortage };
        (space.Changed, space.UsableChanged) = (Members.Report, Members.ReportUsable);
        _sampler = new DiskSampler(committer, _freeSpace, options.DataDirectory);
        _logSize = new LogSizeLimit(committer, space, options.Replica.IsWitness, time);
    }

    /// <summary>Gets the disks of all members.</summary>
    public MemberDisks Members { get; }

    /// <inheritdoc cref="FreeSpaceReader.Read"/>
    public long ReadFreeBytes() => _freeSpace.Read();

    /// <summary>Returns the longest wait for the disk. Idle replicas do not use the disk.</summary>
    public DiskSample TakeSample(IReadOnlyList<HostedPartition> active) => _sampler.Take(active);

    /// <summary>Called at each tick.</summary>
    public void OnTick()
    {
        _logSize.OnTick(_hosted());
        Members.OnTick(_hosted());
    }

    /// <inheritdoc/>
    public void Dispose() => _freeSpace.Dispose();
}
