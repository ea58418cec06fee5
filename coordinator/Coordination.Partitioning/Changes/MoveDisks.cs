using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Rejects a move of keys that does not fit on the disk of a member that receives them. A move that has begun cannot be cancelled, and its
/// keys would stay unreachable. The space for their tombstones in the old partition is always reserved. Thread-safe.
/// </summary>
internal sealed class MoveDisks(PartitionStores stores)
{
    /// <summary>Checks a move. Members that do not answer are assumed to have the space.</summary>
    /// <param name="prefix">The prefix of the keys.</param>
    /// <param name="source">The partition that has them.</param>
    /// <param name="receivers">The members with a replica of the partition that gets them.</param>
    /// <param name="isJoin">Whether the receivers store another copy: the parts of a join stay until the last one has arrived.</param>
    /// <exception cref="RefusedException">A disk is too small.</exception>
    public async Task CheckAsync(byte[] prefix, PartitionEntry source, IReadOnlyList<ulong> receivers, bool isJoin)
    {
        // Most partitions are created before their keys, and need not wait for other members.
        if (stores.FindReplica(source.Id) is { LacksEntries: false } && stores.MeasureMove(source.Id, prefix).Bytes == 0)
        {
            return;
        }

        var answers = await Task.WhenAll(source.Replicas.Union(receivers).Select(async member =>
            (Member: member, Space: await stores.MeasureMoveAsync(source.Id, prefix, member).ConfigureAwait(false)))).ConfigureAwait(false);
        var needed = answers.Max(answer => answer.Space?.NeededBytes + (isJoin ? answer.Space?.Bytes : 0)) ?? 0;
        foreach (var (member, space) in answers)
        {
            if (space is { UsableBytes: var usable } && usable < needed && receivers.Contains(member))
            {
                throw PartitionRefusals.Refuse(
                    RefusalKind.ResourceExhausted,
                    $"moving these keys needs up to {(needed >> 20) + 1} MiB of disk space on each member that gets them, and member "
                    + $"{member:x} has {usable >> 20} MiB to spare; make the disks larger, or delete keys and compact the history");
            }
        }
    }
}
