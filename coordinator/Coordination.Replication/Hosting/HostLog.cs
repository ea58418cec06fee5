using Coordination.Raft.Identity;
using Coordination.Replication.Directories;
using Coordination.Replication.Repairs;
using Coordination.Storage.Files;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>Opens the write-ahead log of a host, with the changes that a repair, a restore or a takeover has requested.</summary>
internal static class HostLog
{
    public static (WriteAheadLog Log, WalRecovery Recovery) Open(
        PartitionHostOptions options, string directory, ILogger logger, TimeProvider time)
    {
        IFileSystem files = options.SyncWrites ? RealFileSystem.Instance : new UnsyncedFileSystem(RealFileSystem.Instance);
        var slow = new SlowSyncs(time, logger);
        files = new TimedFileSystem(files, options.LogSynced + slow.OnSynced);
        var walOptions = new WalOptions { ClusterId = options.ClusterId, ReplicaNodeId = options.MemberId };
        var log = WriteAheadLog.Open(files, Path.Combine(directory, DataFolders.Log), walOptions, out var recovery);
        if (recovery.Cut is { } cut)
        {
            ReplicaLog.LogCut(logger, cut.Segment, cut.Offset, cut.Bytes);
        }

        try
        {
            recovery = new SkippedEntries(directory).RemoveFrom(recovery, entry => ReplicaLog.EntrySkipped(logger, entry));
            recovery = RestoredGroup.RaiseTerm(recovery, new Term(options.FirstTerm));
            if (options.TakesOver)
            {
                SoleMember.RequireKeys(Path.Combine(directory, DataFolders.State), recovery);
                recovery = SoleMember.TakeOver(log, recovery, new ReplicaId(options.MemberId));
            }
        }
        catch
        {
            // Close the directory and rethrow.
            log.Dispose();
            throw;
        }

        return (log, recovery);
    }
}
