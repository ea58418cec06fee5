using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Moves keys to a new partition. The member that leads the parent partition runs it. Every step can be repeated, by this member or another
/// one; a step that is already done changes nothing. Thread-safe.
/// </summary>
internal sealed class PartitionCreation(
    PartitionHost host, PartitionMapEditor editor, PartitionMaps maps, PartitionStores stores, TimeProvider time)
{
    private const int ChunkKeysMax = 1000;

    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Runs the remaining steps until the partition serves requests.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task RunAsync(uint partition)
    {
        if (maps.Current.Find(partition) is not { } known || host.Find(maps.Current.ParentOf(known.Prefix).Id) is not { } parent)
        {
            return;
        }

        // Read before the map: if the partition has come and gone since, its parent has taken back more than that, and refuses.
        var adoptions = parent.View.Ownership.Adoptions;
        var map = await editor.ReadAsync();
        if (map.Find(partition) is not { Stage: PartitionStage.Creating } entry || map.ParentOf(entry.Prefix).Id != parent.Partition)
        {
            return;
        }

        if (entry.Replicas.Contains(host.MemberId) && !await AwaitReplicaAsync(partition))
        {
            return;
        }

        // The new partition has to respond before the parent gives keys away.
        var target = stores.For(entry);
        await target.ReadProgressAsync();

        // After the repair of a creation, the keys can already be delegated to the lost partition.
        var lost = parent.View.Ownership is var ownership && ownership.FindCopy(entry.Prefix) is { } copy && copy.Partition < entry.Id
            ? ownership.Delegations.FirstOrDefault(other => other.Partition == copy.Partition)
            : null;
        if ((lost is null ? await DelegateAsync(parent, entry, adoptions) : new(lost.Revision, lost.Inner))
            is not { } given)
        {
            return;
        }

        if (!await CopyAsync(parent, entry, target))
        {
            return;
        }

        // At their home, the leases of keys that were there are attached by the delegation itself.
        var ended = parent.Partition == 0 && lost is null
            ? []
            : await MoveSteps.AttachLeasesAsync(stores.Default, await Task.Run(() => ReadLeases(parent, entry)), entry.Id);

        // One revision later than the keys left: the parent deleted them at that revision, and watches that start there must be cancelled.
        await MoveSteps.ApplyAsync(target, new ServeCommand(given.Revision + 1, given.Inner));

        // Before clients come, who might create later leases with the same ids.
        await MoveSteps.EndLeasesAsync(target, ended);
        await editor.ReplaceAsync(
            partition, static entry => entry.Stage == PartitionStage.Creating ? entry with { Stage = PartitionStage.Serving } : null);
    }

    /// <summary>The history of keys need not be kept any longer for partitions that serve by now.</summary>
    /// <exception cref="RefusedException">To be repeated.</exception>
    public async Task FinishAsync(PartitionReplica giver)
    {
        var map = maps.Current;
        foreach (var copy in giver.View.Ownership.Copies)
        {
            if (map.Find(copy.Partition) is { IsRouted: true })
            {
                await ProposeAsync(giver, new DelegationFinishedCommand(copy.Prefix, copy.Partition));
            }
            else if (map.OwnerOf(copy.Prefix) is var owner && owner.Id > copy.Partition && owner.Prefix.AsSpan().SequenceEqual(copy.Prefix)
                && giver.View.Ownership.Delegations.FirstOrDefault(other => other.Partition == copy.Partition) is { } lost)
            {
                // The creation has begun again after a repair.
                await ProposeAsync(giver, new AdoptPrefixCommand(copy.Prefix, lost.Partition, 0, [lost with { Partition = owner.Id }]));
            }
        }
    }

    /// <summary>
    /// Waits for the replica of this member, which its keeper creates at the same time. Returns false if that takes too long.
    /// </summary>
    public async Task<bool> AwaitReplicaAsync(uint partition)
    {
        using var timeout = new CancellationTokenSource(ReplicaTimeout, time);
        try
        {
            await host.WaitForAsync(partition, timeout.Token);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<DelegateResult?> DelegateAsync(PartitionReplica parent, PartitionEntry entry, long adoptions)
    {
        var outcome = await ProposeAsync(parent, new DelegatePrefixCommand(entry.Prefix, entry.Id, adoptions));

        // Rejected only if this member's map is outdated. The next pass uses a newer one.
        return outcome.Result.Result as DelegateResult;
    }

    /// <summary>Copies what the target does not have yet. Returns false if the copy is finished already, or not wanted.</summary>
    /// <remarks>
    /// The target is asked for its progress before every chunk, because another member may copy too, with chunks of another size.
    /// </remarks>
    private async Task<bool> CopyAsync(PartitionReplica parent, PartitionEntry entry, IPartitionStore target)
    {
        var size = new ChunkSize(time);
        while (true)
        {
            var progress = await target.ReadProgressAsync();
            if (progress.Phase != PartitionPhase.Receiving)
            {
                return progress.Phase == PartitionPhase.Serving;
            }

            switch (await Task.Run(() => ReadChunk(parent, entry, progress.LastKey, size.Bytes)))
            {
                case null:
                    return false;
                case []:
                    return true;
                case var keys:
                    var outcome = await size.SendAsync(() => target.ApplyAsync(new ReceiveCommand(progress.Chunk, keys)));
                    MoveSteps.ThrowUnless(outcome.Error is ApplyError.None or ApplyError.WrongPartition, outcome.Error);
                    break;
            }
        }
    }

    /// <summary>Returns the leases of the keys that move.</summary>
    private static HashSet<long> ReadLeases(PartitionReplica parent, PartitionEntry entry)
    {
        var leases = new HashSet<long>();
        byte[] last = [];
        while (ReadChunk(parent, entry, last, ChunkSize.BytesMax) is { Count: > 0 } keys)
        {
            leases.UnionWith(keys.Select(static key => key.Lease));
            last = keys[^1].Key.ToArray();
        }

        return leases;
    }

    /// <summary>Reads the next keys that move; null if the copy is finished.</summary>
    private static IReadOnlyList<StoredVersion>? ReadChunk(
        PartitionReplica parent, PartitionEntry entry, ReadOnlySpan<byte> after, int bytesMax)
    {
        var view = parent.View;
        return view.ReadDelegated(entry.Prefix, after, ChunkKeysMax, bytesMax)
            ?? (view.IsUnloaded ? throw new RefusedException(Refusals.AwaitsSnapshot) : null);
    }

    private static async Task<ProposalOutcome> ProposeAsync(PartitionReplica replica, Command command)
    {
        var outcome = await replica.ProposeAsync(command);
        return outcome.End == ProposalEnd.Applied ? outcome : throw new RefusedException(Refusals.Of(outcome.End));
    }
}
