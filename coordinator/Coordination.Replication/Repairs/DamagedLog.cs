using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Replication.Directories;
using Coordination.StateMachine.Commands;
using Coordination.Storage.Files;
using Coordination.Storage.Wal;

namespace Coordination.Replication.Repairs;

/// <summary>
/// The log of a member that does not run, to find entries that cannot be applied, and to skip them. No member has ever applied such an
/// entry, so the members stay equal if all of them skip it.
/// </summary>
public sealed class DamagedLog
{
    private readonly SkippedEntries _skipped;
    private readonly WalRecovery _log;

    private DamagedLog(string dataDirectory, WalRecovery log)
    {
        _skipped = new SkippedEntries(dataDirectory);
        _log = log;
    }

    /// <summary>Gets the content of the log.</summary>
    internal IReadOnlyDictionary<PartitionId, RecoveredPartition> Partitions => _log.Partitions;

    /// <summary>Reads the log without a change.</summary>
    /// <param name="dataDirectory">The absolute path of the data directory.</param>
    /// <param name="clusterId">The id of the cluster.</param>
    /// <param name="memberId">The id of the member.</param>
    /// <exception cref="IOException">The log cannot be read, is damaged in another way, or a process uses it.</exception>
    public static DamagedLog Read(string dataDirectory, ulong clusterId, ulong memberId)
    {
        ArgumentNullException.ThrowIfNull(dataDirectory);
        var options = new WalOptions { ClusterId = clusterId, ReplicaNodeId = memberId };
        return new DamagedLog(
            dataDirectory, WriteAheadLog.Read(RealFileSystem.Instance, Path.Combine(dataDirectory, DataFolders.Log), options));
    }

    /// <summary>Returns the entries that cannot be decoded, in the order of partitions and indexes.</summary>
    public IReadOnlyList<DamagedEntry> FindDamaged()
    {
        List<DamagedEntry> damaged = [];
        foreach (var (partition, recovered) in _log.Partitions)
        {
            foreach (var entry in recovered.Entries)
            {
                if (entry.Kind == EntryKind.Command && FindDamage(entry) is { } reason)
                {
                    var position = new EntryPosition(partition.Value, entry.Index.Value, entry.Term.Value);
                    damaged.Add(new DamagedEntry(position, entry.Data, reason)
                    {
                        IsCommitted = entry.Index <= recovered.HardState.Commit,
                        IsSkipped = _skipped.Contains(position),
                        LastIndex = recovered.Entries[^1].Index.Value,
                    });
                }
            }
        }

        return damaged;
    }

    /// <summary>Makes the member skip an entry from its next start on. Idempotent, and atomic.</summary>
    /// <exception cref="IOException">The decision cannot be stored.</exception>
    public SkipResult Skip(EntryPosition position)
    {
        if (_skipped.Contains(position))
        {
            return SkipResult.WasSkipped;
        }

        if (!_log.Partitions.TryGetValue(new PartitionId(position.Partition), out var partition))
        {
            return SkipResult.NoReplica;
        }

        if (FindEntry(partition, position) is { } entry)
        {
            if (entry.Kind == EntryKind.Membership || (entry.Kind == EntryKind.Command && FindDamage(entry) is null))
            {
                return SkipResult.Intact;
            }

            // It is empty if it came from a member that skips it.
            _skipped.Add(position, entry.Data.Span);
            return entry.Kind == EntryKind.Command ? SkipResult.Skipped : SkipResult.SkippedWithoutData;
        }

        // The state of this member has the entry, or another one that is committed at its index.
        if (position.Index <= Math.Max(partition.Snapshot.Index.Value, partition.HardState.Commit.Value))
        {
            return SkipResult.Intact;
        }

        _skipped.Add(position, []);
        return SkipResult.SkippedWithoutData;
    }

    /// <summary>Returns the entry at a position; null if the log does not have it.</summary>
    internal static Entry? FindEntry(RecoveredPartition partition, EntryPosition position)
    {
        var first = partition.Snapshot.Index.Value + 1;
        return position.Index >= first && position.Index - first < (ulong)partition.Entries.Count
            && partition.Entries[(int)(position.Index - first)] is var entry && entry.Term.Value == position.Term
            ? entry
            : null;
    }

    private static string? FindDamage(Entry entry)
    {
        try
        {
            CommandCodec.Decode(entry.Data);
            return null;
        }
        catch (FormatException damage)
        {
            return damage.Message;
        }
    }
}
