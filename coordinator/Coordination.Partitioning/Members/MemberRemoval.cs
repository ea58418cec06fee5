using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Removes members from the cluster's metadata. Every removal passes two checks: each partition keeps a majority of the replicas that the
/// map names (<see cref="MajorityNeeds"/>), and of the voters that its group really has (<see cref="DependentPartitions"/>). Thread-safe.
/// </summary>
internal sealed class MemberRemoval(PartitionReplica replica, ClusterMembers members, MemberEditor editor, DependentPartitions dependents)
{
    /// <summary>
    /// Removes a member permanently. If partitions need it for their majority, it is marked instead. Its replicas then go to other members,
    /// or are removed from their groups, and <see cref="MemberDrain"/> removes it afterwards.
    /// </summary>
    /// <param name="member">The id.</param>
    /// <param name="check">Throws if the member may not be removed from the current list.</param>
    /// <param name="responding">The members that respond.</param>
    /// <returns>The partitions that still need the member; none if it was removed.</returns>
    /// <exception cref="RefusedException">It is refused, it was not written, or that is unknown.</exception>
    public async Task<IReadOnlyList<uint>> RemoveAsync(
        ulong member, Action<IReadOnlyList<ClusterMember>> check, IReadOnlySet<ulong> responding)
    {
        IReadOnlyList<uint> needing = [];
        await editor.WriteAsync(ChangeAsync, member).ConfigureAwait(false);
        return needing;

        async Task<IReadOnlyList<MetadataWrite>> ChangeAsync(MetadataSnapshot known, IReadOnlyList<ClusterMember> current)
        {
            check(current);

            // A member that is down gets no vote, so a move cannot come to need it. Only the group knows whether it has one.
            var partitions = PartitionMapRows.Decode(known).ToList();
            var planned = responding.Contains(member) ? partitions : partitions.FindAll(static entry => !entry.IsChanging);
            var dependent = await dependents.FindAsync(partitions, FindPresent(current, responding), member).ConfigureAwait(false);
            needing = [.. MajorityNeeds.Find(planned, FindPresent(current, responding), member, replica.FindWorking)
                .Union(dependent.Select(static one => one.Partition)).Order()];
            if (needing.Count == 0)
            {
                return [.. Remove(current, member, responding), PartitionMapRows.Confirm(known)];
            }

            // Without a majority, a partition cannot move its replicas, and the removal would never end.
            var lost = partitions
                .Where(entry => needing.Contains(entry.Id) && !entry.IsChanging && !MajorityNeeds.HasMajority(entry, [.. responding]))
                .Select(static entry => entry.Id)
                .Union(dependent.Where(one => !one.HasLeader && responding.Contains(member)).Select(static one => one.Partition)).ToList();
            return lost.Count > 0 ? throw new RefusedException(MemberRefusals.MajorityLost(lost))
                : responding.Contains(member) && members.CanDrain(known) ? [MemberRows.WriteDraining(member, isDraining: true)]
                : throw new RefusedException(MemberRefusals.MemberNeeded(needing));
        }
    }

    /// <summary>Removes a member that is marked for it, unless a partition needs it. Returns whether it was removed.</summary>
    /// <exception cref="RefusedException">It was not removed, or that is unknown.</exception>
    public Task<bool> RemoveDrainedAsync(ulong drained, IReadOnlySet<ulong> responding) => TryRemoveAsync(
        drained, responding,
        (known, current) => current.Any(member => member.Id == drained && IsDrained(known, current, member, responding))
            ? [.. Remove(current, drained, responding)]
            : []);

    /// <summary>Removes a learner, unless it has started in the meantime. Returns whether it was removed.</summary>
    /// <exception cref="RefusedException">It was not removed, or that is unknown.</exception>
    public Task<bool> RemoveUnstartedAsync(ulong learner, IReadOnlySet<ulong> responding) => TryRemoveAsync(
        learner, responding,
        (_, current) => current.Any(member => member is { IsLearner: true, HasStarted: false } && member.Id == learner)
            ? [.. MemberRows.Remove(learner)]
            : []);

    /// <summary>Removes a lost member, and gives a learner its vote. Returns false if that is not possible now.</summary>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public Task<bool> ReplaceAsync(ulong lost, ulong standby, IReadOnlySet<ulong> responding) => TryRemoveAsync(
        lost, responding,
        (known, current) => current.FirstOrDefault(member => member.Id == standby) is { IsLearner: true } learner
            && current.Any(member => member.Id == lost)
                ? [.. MemberRows.Remove(lost), MemberRows.Write(known, learner with { IsLearner = false })]
                : []);

    /// <summary>Returns whether the map lets a marked member leave. Partition 0 can need it again, if a member has failed since.</summary>
    public bool IsDrained(
        MetadataSnapshot known, IReadOnlyList<ClusterMember> current, ClusterMember member, IReadOnlySet<ulong> responding) =>
        member.IsDraining && FindNeeding(known, current, member.Id, responding).Count == 0
        && MajorityNeeds.CanDoWithout(replica.GetMembers().Voters, member.Id, responding, replica.FindWorking);

    /// <summary>Returns the partitions that need a member for the majority of the replicas that the map names.</summary>
    public IReadOnlyList<uint> FindNeeding(
        MetadataSnapshot known, IReadOnlyList<ClusterMember> current, ulong member, IReadOnlySet<ulong> responding) =>
        MajorityNeeds.Find(PartitionMapRows.Decode(known), FindPresent(current, responding), member, replica.FindWorking);

    private static ulong[] FindPresent(IReadOnlyList<ClusterMember> current, IReadOnlySet<ulong> responding) =>
        [.. current.Select(static member => member.Id).Where(responding.Contains)];

    /// <summary>Returns the writes that remove a member and pass its vote on, so that quick removals leave enough voters.</summary>
    private static IEnumerable<MetadataWrite> Remove(IReadOnlyList<ClusterMember> current, ulong member, IReadOnlySet<ulong> responding) =>
        VoterChoice.FindSuccessor(current, member, responding) is { } successor
            ? [.. MemberRows.Remove(member), MemberRows.WriteNonVoting(successor, isNonVoting: false)]
            : MemberRows.Remove(member);

    /// <summary>Writes a removal, unless it has no writes or a partition depends on the member.</summary>
    private async Task<bool> TryRemoveAsync(
        ulong member, IReadOnlySet<ulong> responding, Func<MetadataSnapshot, IReadOnlyList<ClusterMember>, MetadataWrite[]> findWrites)
    {
        // Check before writing. Callers retry a blocked removal, and each write would add a log entry.
        var seen = replica.Metadata.Current;
        var isRemoved = (await FindWritesAsync(seen, members.Read(seen)).ConfigureAwait(false)).Count > 0;
        if (isRemoved)
        {
            await editor.WriteAsync(ChangeAsync, member).ConfigureAwait(false);
        }

        return isRemoved;

        async Task<IReadOnlyList<MetadataWrite>> ChangeAsync(MetadataSnapshot known, IReadOnlyList<ClusterMember> current)
        {
            var writes = await FindWritesAsync(known, current).ConfigureAwait(false);
            isRemoved = writes.Count > 0;
            return writes;
        }

        async Task<IReadOnlyList<MetadataWrite>> FindWritesAsync(MetadataSnapshot known, IReadOnlyList<ClusterMember> current) =>
            findWrites(known, current) is [_, ..] writes
            && await dependents.FindAsync(PartitionMapRows.Decode(known), FindPresent(current, responding), member)
                .ConfigureAwait(false) is []
                ? [.. writes, PartitionMapRows.Confirm(known)]
                : [];
    }
}
