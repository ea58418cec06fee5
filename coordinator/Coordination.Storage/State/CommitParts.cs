using Coordination.StateMachine.Store;
using Coordination.Storage.Files;
using Coordination.Storage.State.Records;
using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.State;

/// <summary>
/// Writes a very large commit in parts, so that RocksDB can move the first ones to the disk before it gets the last. As one batch, the
/// tombstones of a lease with many long keys would be in memory three times.
/// </summary>
/// <remarks>
/// The commit stays atomic. Readers see no part, because they read only up to the revision of the previous commit. A row names the
/// revisions of the parts until the last one, so that the next start can delete them after a crash. Copies of the store have none.
/// </remarks>
internal sealed class CommitParts(StoreRecords records, PartitionRecords rows)
{
    /// <summary>The size of the changes from which on a commit has parts.</summary>
    public const long CommitBytesMin = 8L << 20;

    private const int PartBytes = 1 << 20;
    private const int RowBytes = 1 + (2 * VersionRecord.KeyBytes);

    private static readonly byte[] RowKey = PartitionRecords.EncodeKey(PartitionRecords.UnfinishedKey);

    private readonly Lock _writing = new();
    private long _commits;

    /// <summary>Writes a commit. For the committing thread.</summary>
    /// <param name="versions">The changes of keys, in order of revision.</param>
    /// <param name="add">Adds one of them to the batch.</param>
    /// <param name="finish">Adds everything else to the last batch, and writes it.</param>
    public void Write(IReadOnlyList<StoredVersion> versions, Action<StoredVersion> add, Action finish)
    {
        var row = new byte[RowBytes];
        row[0] = RecordFormat.Version;
        VersionRecord.EncodeKey(versions[0].Revision, row.AsSpan(1));
        VersionRecord.EncodeKey(versions[^1].Revision, row.AsSpan(1 + VersionRecord.KeyBytes));
        lock (_writing)
        {
            Interlocked.Increment(ref _commits);
            records.Put(ColumnFamily.Metadata, RowKey, row);
            var bytes = 0L;
            foreach (var version in versions)
            {
                add(version);
                bytes += VersionRecord.SizeOf(version);
                if (bytes >= PartBytes)
                {
                    records.Commit();
                    bytes = 0;
                }
            }

            records.Delete(ColumnFamily.Metadata, RowKey);
            finish();
        }
    }

    /// <summary>Copies the store to a new directory. A commit in parts does not wait for that, so the copy is made again.</summary>
    public void Checkpoint(string directory)
    {
        while (true)
        {
            using var turn = records.GetCopyTurn().EnterScope();
            long before;
            lock (_writing)
            {
                before = _commits;
            }

            records.Checkpoint(directory);
            if (Interlocked.Read(ref _commits) == before)
            {
                return;
            }

            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Deletes the parts of a commit that a crash has interrupted.</summary>
    /// <exception cref="InvalidDataException">The row is damaged.</exception>
    public void Recover()
    {
        if (rows.Find(PartitionRecords.UnfinishedKey) is not { } row)
        {
            return;
        }

        RecordFormat.RequireVersion(row, RowBytes);
        byte[] first = row[1..(1 + VersionRecord.KeyBytes)], end = [.. row[(1 + VersionRecord.KeyBytes)..], 0];
        using var use = records.Use();
        records.Clear();
        records.DeleteRange(ColumnFamily.Revisions, first, end);
        records.Delete(ColumnFamily.Metadata, RowKey);
        records.Commit();
        try
        {
            // The commit is repeated from the log, and needs this space again.
            records.Flush();
            records.Compact(first, end);
        }
        catch (DiskFullException) when (!records.Failed.IsCompleted)
        {
            // The parts are unreadable all the same.
        }
    }
}
