using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// The steps by which a partition goes: its leader retires it, and the leader of the partition around it takes the prefix back. If it has
/// keys, <see cref="PartitionJoin"/> moves them in between. Each step may be repeated. From any thread.
/// </summary>
internal sealed class PartitionRemoval(PartitionHost host, PartitionMapEditor editor)
{
    /// <summary>Retires a partition that this member leads, or keeps it if it has too many keys.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task RetireAsync(uint partition)
    {
        var map = await editor.ReadAsync();
        if (host.Find(partition) is not { } replica || map.Find(partition) is not { } entry || !IsToRetire(entry, replica))
        {
            return;
        }

        // A late command can have retired it with its keys after the join was refused.
        var keepsKeys = entry.KeepsKeys || replica.View is { Ownership.Phase: PartitionPhase.Retired, KeyCount: > 0 };
        var outcome = await ProposeAsync(replica, keepsKeys ? new RetireWithKeysCommand(PartitionJoin.BytesMax) : new RetireCommand());
        if (outcome.Result.Result is RetireResult retired)
        {
            // The partition has stopped serving, even if the map has changed in the meantime.
            var stage = keepsKeys ? PartitionStage.Joining : PartitionStage.Retired;
            await editor.ReplaceAsync(
                partition,
                current => current.IsRouted
                    ? current with { Stage = stage, Revision = retired.Revision, KeepsKeys = keepsKeys }
                    : null);
        }
        else if (outcome.Result.Error == ApplyError.NotEmpty && replica.View.KeyCount > 0 && entry.Stage != PartitionStage.Joining)
        {
            await editor.TryReplaceAsync(map, entry with { Stage = PartitionStage.Serving, KeepsKeys = false });
        }
    }

    /// <summary>Returns the prefix of a retired partition to its parent, if this member leads the parent.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    public async Task AdoptAsync(uint partition)
    {
        var map = await editor.ReadAsync();
        if (map.Find(partition) is not { Stage: PartitionStage.Retired } entry
            || host.Find(map.ParentOf(entry.Prefix).Id) is not { } parent)
        {
            return;
        }

        // Only a lost partition is dropped with others inside. After a repair, the parent can still name the old number.
        var inner = MoveSteps.DelegationsInside(entry.Prefix, map);
        var named = parent.View.Ownership.Delegations.Where(other => other.Prefix.AsSpan().SequenceEqual(entry.Prefix))
            .Select(static other => other.Partition);
        foreach (var lost in named.Append(entry.Repair?.Id ?? partition).Where(other => other < partition).Distinct())
        {
            await ProposeAsync(parent, new AdoptPrefixCommand(entry.Prefix, lost, entry.Revision + 1, inner));
        }

        var outcome = await ProposeAsync(parent, new AdoptPrefixCommand(entry.Prefix, partition, entry.Revision + 1, inner));
        if (outcome.Result.Error == ApplyError.None)
        {
            await editor.RemoveAsync(partition);
        }
    }

    /// <summary>Returns whether <see cref="RetireAsync"/> has work to do, as far as this member knows.</summary>
    public bool IsToRetire(PartitionEntry entry) => host.Find(entry.Id) is { IsLeader: true } replica && IsToRetire(entry, replica);

    /// <summary>
    /// One that has retired although the map kept it, because its leader looked at an old map, goes as well. A replica that has not
    /// retired although it is being joined was behind when <c>--force-new-cluster</c> made it the only one.
    /// </summary>
    private static bool IsToRetire(PartitionEntry entry, PartitionReplica replica) =>
        entry.Stage == PartitionStage.Dropping
        || (entry.Stage == PartitionStage.Serving && replica.View.Ownership.Phase == PartitionPhase.Retired)
        || (entry.Stage == PartitionStage.Joining && replica.View.Ownership.Phase == PartitionPhase.Serving);

    private static async Task<ProposalOutcome> ProposeAsync(PartitionReplica replica, Command command)
    {
        var outcome = await replica.ProposeAsync(command);
        return outcome.End == ProposalEnd.Applied ? outcome : throw new RefusedException(Refusals.Of(outcome.End));
    }
}
