using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Rejects a move of keys that could exhaust the memory of the members. While keys move, both partitions have them, and a move that has
/// begun cannot be cancelled. All members are assumed to have as much room as this one. Thread-safe.
/// </summary>
internal sealed class MoveMemory(PartitionHost host, PartitionStores stores, AccessControl access)
{
    /// <summary>So many keys can always move, unless they need more than <see cref="BytesMin"/>.</summary>
    private const long KeysMin = 10_000;

    private const long BytesMin = 8L << 20;

    /// <summary>The number of keys from which the length of all is estimated.</summary>
    private const int SampleKeys = 100;

    /// <summary>The memory for a key in its new partition and its lease, and for its deletion in the old one.</summary>
    private const long CreationBytes = 320;

    /// <summary>The memory for a key in its new partition and its lease, and for its copies in the one command of a join.</summary>
    private const long JoinBytes = 640;

    /// <summary>Checks the creation of a partition.</summary>
    /// <exception cref="RefusedException">The prefix has too many keys.</exception>
    public async Task CheckCreationAsync(byte[] prefix, PartitionMap map)
    {
        var parent = map.OwnerOf(prefix);
        if (parent.Prefix.Length == prefix.Length)
        {
            // The caller reports that the partition exists.
            return;
        }

        try
        {
            var (keys, bytes) = await EstimateAsync(prefix, parent.Id, map, CreationBytes).ConfigureAwait(false);
            Check(keys, bytes, "create partitions for longer prefixes one after another, and compact the history in between");
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.WrongPartition)
        {
            // The keys are moving already. The caller reports the partition that changes.
        }
    }

    /// <summary>Checks the join of a partition.</summary>
    /// <exception cref="RefusedException">The partition has too many keys.</exception>
    public async Task CheckJoinAsync(PartitionEntry entry, PartitionMap map)
    {
        var (keys, bytes) = await EstimateAsync(entry.Prefix, entry.Id, map, JoinBytes).ConfigureAwait(false);
        Check(keys, bytes, "delete keys, and compact the history");
    }

    private void Check(long keys, long bytes, string advice)
    {
        var spare = host.SpareMemoryBytes;
        if ((keys > KeysMin || bytes > BytesMin) && bytes > spare)
        {
            throw PartitionRefusals.Refuse(
                RefusalKind.ResourceExhausted,
                $"moving {keys} keys needs about {bytes >> 20} MiB of memory on each member, and this one has {spare >> 20} MiB left; "
                + $"give the members more memory, or {advice}");
        }
    }

    private async Task<(long Keys, long Bytes)> EstimateAsync(byte[] prefix, uint owner, PartitionMap map, long bytesPerKey)
    {
        var (keys, bytes) = (0L, 0L);
        foreach (var (partition, range) in map.Split(KeyRange.OfPrefix(prefix)).Where(slice => slice.Partition.Id == owner))
        {
            var sample = await stores.For(partition).RangeAsync(new RangeRequest
            {
                Key = ByteString.CopyFrom(range.Start),
                RangeEnd = ByteString.CopyFrom(range.End ?? [0]),
                Serializable = true,
                KeysOnly = true,
                Limit = SampleKeys,
            }, access.Server).ConfigureAwait(false);
            keys += sample.Count;
            bytes += sample.Count * (bytesPerKey + (sample.Kvs.Sum(static key => key.Key.Length) / Math.Max(1, sample.Kvs.Count)));
        }

        return (keys, bytes);
    }
}
