using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Replication.Directories;
using Coordination.Storage.Files;
using Coordination.Storage.Wal;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Creates a data directory for a new group whose state exists already. All members need the same state. <see cref="PartitionHost"/> then
/// opens the directory like any other.
/// </summary>
public static class RestoredGroup
{
    /// <summary>Returns the directory for the store of partition 0.</summary>
    public static string GetStoreDirectory(string dataDirectory) =>
        Path.Combine(dataDirectory, DataFolders.State, new PartitionId(0).ToString());

    /// <summary>Creates the log, which starts after the entry that the state includes.</summary>
    /// <param name="options">The data directory, the cluster, the member and the members.</param>
    /// <param name="appliedIndex">The index of the last entry in the state, and its term.</param>
    /// <exception cref="IOException">The log cannot be written, or exists.</exception>
    public static void CreateLog(PartitionHostOptions options, ulong appliedIndex)
    {
        ArgumentNullException.ThrowIfNull(options);
        var wal = new WalOptions { ClusterId = options.ClusterId, ReplicaNodeId = options.MemberId };
        using var log = WriteAheadLog.Open(
            RealFileSystem.Instance, Path.Combine(Path.GetFullPath(options.DataDirectory), DataFolders.Log), wal, out _);
        var index = new LogIndex(appliedIndex);
        var term = new Term(appliedIndex);
        var members = Membership.Create(options.Members.Select(static id => new ReplicaId(id)));
        log.CreatePartition(new PartitionId(0), new SnapshotMetadata(index, term, members), new HardState(term, default, index));
        log.WriteBatch();
        log.Sync();
    }

    /// <summary>Moves partition 0 to a later term, as a message of that term would. Does nothing if it has reached the term.</summary>
    internal static WalRecovery RaiseTerm(WalRecovery recovery, Term term)
    {
        if (!recovery.Partitions.TryGetValue(default, out var first) || first.HardState.Term >= term)
        {
            return recovery;
        }

        var raised = first with { HardState = first.HardState with { Term = term, Vote = ReplicaId.None } };
        return recovery with
        {
            Partitions = new SortedDictionary<PartitionId, RecoveredPartition>(recovery.Partitions.ToDictionary()) { [default] = raised },
        };
    }
}
