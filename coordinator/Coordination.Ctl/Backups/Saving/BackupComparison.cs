using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Compares a restored snapshot with its cluster, while clients write. Partition 0 is compared by the hash of its history up to a revision
/// before the snapshot. Snapshots have no history of other partitions, so their keys are compared, unless they have changed since.
/// </summary>
/// <param name="Layout">The partitions before the snapshot.</param>
/// <param name="Revisions">Their revisions before the snapshot.</param>
/// <param name="History">The hash of partition 0 before the snapshot.</param>
internal sealed record BackupComparison(PartitionLayout Layout, Dictionary<uint, long> Revisions, HashKVResponse History)
{
    /// <summary>Reads what a snapshot must contain that the same connection requests afterwards.</summary>
    public static async Task<BackupComparison> BeginAsync(Connection connection, TimeSpan timeout)
    {
        var layout = await PartitionLayout.ReadAsync(connection);

        // These reads are linearizable, so the member then has all writes that were acknowledged before the backup.
        var revisions = await layout.ReadRevisionsAsync(connection);
        var history = await connection.CallAsync(static (server, call) => server.Maintenance.HashKVAsync(new(), call), timeout);
        return new BackupComparison(layout, revisions, history);
    }

    /// <summary>Compares the store. Returns false if a compaction or a change of partitions prevents that.</summary>
    /// <exception cref="CommandException">The store differs from the cluster.</exception>
    public async Task<bool> TryFinishAsync(Connection connection, RestoredStore store, CancellationToken cancellationToken)
    {
        if (Layout.IsChanging || Math.Max(store.CompactRevision, 0) != Math.Max(History.CompactRevision, 0))
        {
            return false;
        }

        var revision = History.Header.Revision;
        var difference = store.FindHash(revision) != History.Hash ? $"its history up to revision {revision} has another hash" : null;
        foreach (var slice in Layout.Slices.Where(static slice => slice.Partition != 0))
        {
            difference ??= await FindDifferenceAsync(connection, store, slice, cancellationToken);
        }

        if (!Layout.IsSameAs(await PartitionLayout.ReadAsync(connection)))
        {
            return false;
        }

        return difference is null ? true : throw new CommandException(
            ExitCode.Error,
            $"The restored backup differs from the cluster: {difference}. Compare the members with 'coordctl endpoint hashkv --cluster'.");
    }

    private async Task<string?> FindDifferenceAsync(
        Connection connection, RestoredStore store, KeySlice slice, CancellationToken cancellationToken)
    {
        await foreach ((var saved, var current) in slice.JoinAsync(connection, store, cancellationToken))
        {
            // The keys of a lease outlive it for a moment in their partitions. A snapshot leaves them out.
            if (current?.ModRevision <= Revisions[slice.Partition] && (saved?.Value != current.Value || saved?.Lease != current.Lease)
                && (current.Lease == 0 || store.HasLease(current.Lease)))
            {
                return $"the key {GoText.Quote(current.Key.ToStringUtf8())} is missing or has another value or lease";
            }
        }

        return null;
    }
}
