using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Repairs;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>The log messages of replicas, with event ids 2000 to 2099.</summary>
internal static partial class ReplicaLog
{
    /// <summary>Logs an event of the core.</summary>
    public static void Write(ILogger logger, LogLevel level, PartitionId partition, RaftEvent happened) =>
        Happened(logger, level, happened.Kind, partition.Value, happened.Term.Value, happened.Index.Value, happened.Peer.Value);

    [LoggerMessage(
        2021, LogLevel.Warning,
        "the log of partition {PartitionId} reached {Megabytes} MiB on this witness, because another member is down for long; removing"
        + " entries that this member lacks. Until it has them, it cannot replace the member that is still running")]
    public static partial void WitnessLogLimited(ILogger logger, uint partitionId, long megabytes);

    [LoggerMessage(2006, LogLevel.Information, "partition {PartitionId} has no leader; starting an election")]
    public static partial void ElectionStarted(ILogger logger, uint partitionId);

    [LoggerMessage(
        2007, LogLevel.Warning,
        "partition {PartitionId} has had no leader for {Seconds} s. Its writes fail until a majority of its members can reach each other;"
        + " the log lists the unreachable members")]
    public static partial void StillLeaderless(ILogger logger, uint partitionId, long seconds);

    [LoggerMessage(
        2009, LogLevel.Warning,
        "this member is no longer the leader of partition {PartitionId}: it lost contact with a majority of the members")]
    public static partial void QuorumLost(ILogger logger, uint partitionId);

    [LoggerMessage(2008, LogLevel.Information, "partition {PartitionId} has a leader again, after {Seconds} s")]
    public static partial void LeaderAgain(ILogger logger, uint partitionId, long seconds);

    [LoggerMessage(
        2000, LogLevel.Warning,
        "applying {Entries} entries up to index {Index} took {Milliseconds:F0} ms; the disk or the processor is too slow")]
    public static partial void SlowApply(ILogger logger, double milliseconds, int entries, ulong index);

    [LoggerMessage(2013, LogLevel.Information, "moved the small stores of {Count} partitions in {Folder} to the database that they share")]
    public static partial void StoresMoved(ILogger logger, int count, string folder);

    [LoggerMessage(
        2022, LogLevel.Warning,
        "skipping entry {Entry}, as decided with coordctl damaged-entries: the log has it, and it is not applied")]
    public static partial void EntrySkipped(ILogger logger, EntryPosition entry);

    [LoggerMessage(2010, LogLevel.Information, "dropped the replica of partition {PartitionId}, and its files")]
    public static partial void Dropped(ILogger logger, uint partitionId);

    [LoggerMessage(
        2002, LogLevel.Information,
        "opened partition {PartitionId}: revision {Revision}, {Keys} keys, applied index {AppliedIndex}, log up to {LastIndex}, in"
        + " {Milliseconds} ms")]
    public static partial void Opened(
        ILogger logger, uint partitionId, long revision, long keys, ulong appliedIndex, ulong lastIndex, long milliseconds);

    [LoggerMessage(
        2029, LogLevel.Warning,
        "partition {PartitionId} has deleted its outdated keys to make room for a snapshot, and waits for the leader to send one")]
    public static partial void OpenedWithoutKeys(ILogger logger, uint partitionId);

    [LoggerMessage(
        2003, LogLevel.Warning,
        "removed the end of the log: segment {Segment}, {Bytes} bytes from offset {Offset}; a crash had interrupted a"
        + " write that was never acknowledged")]
    public static partial void LogCut(ILogger logger, ulong segment, long offset, long bytes);

    [LoggerMessage(2017, LogLevel.Warning, "the state of partition {PartitionId} stays in memory and in the log for now: {Reason}")]
    public static partial void FlushPostponed(ILogger logger, uint partitionId, string reason);

    [LoggerMessage(
        2011, LogLevel.Information, "receiving a copy of partition {PartitionId} from its leader: {Received} of {Total} MiB")]
    public static partial void ReceivingSnapshot(ILogger logger, uint partitionId, long received, long total);

    [LoggerMessage(2012, LogLevel.Information, "received a copy of partition {PartitionId}: {Total} MiB in {Seconds:F1} s")]
    public static partial void SnapshotReceived(ILogger logger, uint partitionId, long total, double seconds);

    [LoggerMessage(
        2004, LogLevel.Information,
        "partition {PartitionId} goes on from a snapshot of the leader: applied index {AppliedIndex}, revision {Revision}")]
    public static partial void SnapshotInstalled(ILogger logger, uint partitionId, ulong appliedIndex, long revision);

    [LoggerMessage(
        2023, LogLevel.Warning,
        "the keys, versions and leases of this member take {UsedMiB} of the {LimitMiB} MiB that it can load at its next start: partition"
        + " {PartitionId} refuses requests that need space. Delete keys or compact their history, then disarm the alarm NOSPACE; or give"
        + " the member more memory")]
    public static partial void StateMemoryFull(ILogger logger, uint partitionId, long usedMiB, long limitMiB);

    [LoggerMessage(
        2005, LogLevel.Error,
        "could not create a snapshot of partition {PartitionId} for member {Peer:x}, which is too far behind; retrying")]
    public static partial void SnapshotNotMade(ILogger logger, Exception failure, uint partitionId, ulong peer);

    [LoggerMessage(
        2018, LogLevel.Error,
        "refused commands that another member forwarded to partition {PartitionId}, because one is damaged: {Damage} Restart that member,"
        + " and upgrade it if it runs an earlier release")]
    public static partial void DamagedCommandRefused(ILogger logger, uint partitionId, string damage);

    [LoggerMessage(EventId = 2001, Message = "{Kind}: partition {PartitionId}, term {Term}, index {Index}, peer {Peer:x}")]
    private static partial void Happened(
        ILogger logger, LogLevel level, RaftEventKind kind, uint partitionId, ulong term, ulong index, ulong peer);
}
