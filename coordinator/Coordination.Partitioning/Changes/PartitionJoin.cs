using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;
using Google.Protobuf;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Moves the keys of a retired partition to its parent. They never change again, so any replica that has retired can do it, and every step
/// can be repeated. Thread-safe.
/// </summary>
internal sealed class PartitionJoin(
    PartitionHost host, PartitionMapEditor editor, PartitionStores stores, AccessControl access, ClusterMembers members, TimeProvider time)
{
    /// <summary>The size of the largest partition that can be joined. The parent adds all its keys in one step.</summary>
    public const long BytesMax = 8 << 20;

    /// <summary>
    /// Returns whether this member runs the join: it leads the partition, or the partition has no leader, and may never get one again.
    /// </summary>
    public bool IsToRun(uint partition) =>
        FindRetired(partition) is not null && host.Find(partition) is { } replica && (replica.IsLeader || replica.GetStatus().Leader == 0);

    /// <summary>Runs the remaining steps until requests go to the parent.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task RunAsync(uint partition)
    {
        var map = await editor.ReadAsync();
        if (map.Find(partition) is not { Stage: PartitionStage.Joining } entry || FindRetired(partition) is not { } view)
        {
            return;
        }

        // Keys are sent only to a parent that has applied everything before. On a slow link, that includes an earlier attempt.
        var parent = map.ParentOf(entry.Prefix);
        var target = stores.For(parent);
        await MoveSteps.ApplyAsync(target, new LeaseCheckpointCommand([]));
        if (await Task.Run(() => view.ReadPart(KeyRange.OfPrefix([]), view.Revision, [], int.MaxValue, long.MaxValue)) is not { } keys)
        {
            return;
        }

        // One revision after the last one: watches that have missed a change of the keys must be cancelled.
        if (!await OwnsAsync(target, entry.Prefix, access))
        {
            await SendAsync(target, new JoinCommand(entry.Prefix, partition, view.Revision + 1, keys));
        }

        // 1. A lease that ends from now on ends in the parent after the keys have arrived, once the parent is registered for it.
        // 2. The id of one that has ended before is not granted again, because the retired partition does not confirm the revocation.
        long[] leases = [.. keys.Select(static key => key.Lease).Where(static lease => lease != 0).Distinct()];
        var ended = parent.Id == 0
            ? await FindEndedAsync(leases)
            : await MoveSteps.AttachLeasesAsync(stores.Default, leases, parent.Id);
        await MoveSteps.EndLeasesAsync(target, ended);
        await editor.ReplaceAsync(
            partition, static entry => entry.Stage == PartitionStage.Joining ? entry with { Stage = PartitionStage.Retired } : null);
    }

    /// <summary>Returns whether a partition serves a prefix.</summary>
    public static async Task<bool> OwnsAsync(IPartitionStore parent, byte[] prefix, AccessControl access)
    {
        try
        {
            await parent.RangeAsync(new RangeRequest { Key = ByteString.CopyFrom(prefix), CountOnly = true }, access.Server)
                .ConfigureAwait(false);
            return true;
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.WrongPartition)
        {
            return false;
        }
    }

    private static int SizeOf(StoredVersion key) => key.Key.Length + key.Value.Length + RetireWithKeysCommand.KeyOverheadBytes;

    /// <summary>Returns the keys from an index on, until they reach a size.</summary>
    private static List<StoredVersion> ReadPart(IReadOnlyList<StoredVersion> keys, int first, int bytesMax)
    {
        List<StoredVersion> part = [];
        for (var bytes = 0; bytes < bytesMax && first + part.Count < keys.Count; bytes += SizeOf(part[^1]))
        {
            part.Add(keys[first + part.Count]);
        }

        return part;
    }

    /// <summary>Sends the keys that the parent does not have yet. An empty first part asks for the progress.</summary>
    private async Task SendAsync(IPartitionStore target, JoinCommand join)
    {
        if (join.Keys.Sum(SizeOf) <= ChunkSize.BytesMin || !members.CanJoinInParts())
        {
            await MoveSteps.ApplyAsync(target, join);
            return;
        }

        var size = new ChunkSize(time);
        var outcome = await target.ApplyAsync(new JoinPartCommand(join with { Keys = [] }, 0, join.Keys.Count));
        while (outcome is { Error: ApplyError.None, JoinedKeys: var first } && first < join.Keys.Count)
        {
            var part = new JoinPartCommand(join with { Keys = ReadPart(join.Keys, first, size.Bytes) }, first, join.Keys.Count);
            outcome = await size.SendAsync(() => target.ApplyAsync(part));
        }

        MoveSteps.ThrowUnless(outcome.Error == ApplyError.None, outcome.Error);
    }

    private StoreView? FindRetired(uint partition) =>
        !host.IsWitness && host.Find(partition)?.View is { Ownership.Phase: PartitionPhase.Retired } view ? view : null;

    private async Task<IReadOnlyCollection<long>> FindEndedAsync(long[] leases)
    {
        await stores.Home.ReadAsync();
        return await stores.Home.QueryAsync(state => Array.FindAll(leases, lease => state.FindLeasePartitions(lease) is null));
    }
}
