using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Replication.Snapshots;
using Coordination.Storage.Wal;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Makes this member the only one of all its groups, because the other members cannot return. Each log gets a membership entry of a new
/// term. Everything before it counts as committed, including entries that perhaps no majority had.
/// </summary>
internal static class SoleMember
{
    /// <summary>Checks that no replica waits for a snapshot, which no other member could send any more.</summary>
    /// <exception cref="IOException">One does, or a store cannot be opened.</exception>
    public static void RequireKeys(string states, WalRecovery recovery)
    {
        using var stores = new RocksDbDirectories(states, memory: null, canShare: static () => false);
        foreach (var (partition, recovered) in recovery.Partitions)
        {
            var directory = ReplicaStorage.FindDirectory(stores, states, partition, recovered.Snapshot.Index);
            using var store = stores.Exists(directory) ? stores.Open(directory, 0) : null;
            if (store is { HasKeys: false })
            {
                throw new IOException(
                    $"this member has deleted its keys of partition {partition} to make room for a snapshot; use --force-new-cluster on "
                    + "another member, or restore a backup");
            }
        }
    }

    /// <summary>Changes all groups in the log, and returns them as they are then.</summary>
    /// <param name="log">The log of the host, before its first use.</param>
    /// <param name="recovery">What the log contains.</param>
    /// <param name="member">This member.</param>
    /// <exception cref="IOException">
    /// The log cannot be written, partition 0 never received its data, or this member is a witness.
    /// </exception>
    public static WalRecovery TakeOver(WriteAheadLog log, WalRecovery recovery, ReplicaId member)
    {
        var partitions = new SortedDictionary<PartitionId, RecoveredPartition>();
        if (recovery.Partitions.Values.Any(recovered => FindMembership(recovered).IsWitness(member)))
        {
            throw new IOException("this member is a witness and has no data; use --force-new-cluster on another member");
        }

        foreach (var (partition, recovered) in recovery.Partitions)
        {
            if (HasData(recovered))
            {
                partitions.Add(partition, TakeOver(log, partition, recovered, member));
            }
            else if (partition.Value == 0)
            {
                throw new IOException(
                    "this member has not received the data of the cluster yet; use --force-new-cluster on another member");
            }
            else
            {
                log.DropPartition(partition);
            }

            log.WriteBatch();
        }

        log.Sync();
        return recovery with { Partitions = partitions };
    }

    /// <summary>Returns the latest membership in the log, which is in effect even if it is not committed.</summary>
    internal static Membership FindMembership(RecoveredPartition recovered) =>
        recovered.Entries.LastOrDefault(static entry => entry.Kind == EntryKind.Membership) is { } change
            ? MembershipEntry.Decode(change.Data).Membership
            : recovered.Snapshot.Membership;

    /// <summary>Returns false for a replica that joined its group and received nothing yet.</summary>
    internal static bool HasData(RecoveredPartition recovered) =>
        recovered.Entries.Count > 0 || recovered.Snapshot.Membership.Members.Count > 0;

    private static RecoveredPartition TakeOver(WriteAheadLog log, PartitionId partition, RecoveredPartition recovered, ReplicaId member)
    {
        var last = recovered.Entries.Count > 0 ? recovered.Entries[^1].Index : recovered.Snapshot.Index;
        var term = (recovered.HardState.Term > recovered.Snapshot.Term ? recovered.HardState.Term : recovered.Snapshot.Term).Next();
        var membership = new MembershipEntry(Membership.Create([member]), default);
        var entry = new Entry(term, last.Next(), EntryKind.Membership, membership.Encode());
        var hardState = recovered.HardState with { Term = term, Vote = ReplicaId.None, Commit = entry.Index };
        log.Append(partition, new PersistRequest(1, hardState, null, new[] { entry }, MustSync: true));
        return recovered with { HardState = hardState, Entries = [.. recovered.Entries, entry] };
    }
}
