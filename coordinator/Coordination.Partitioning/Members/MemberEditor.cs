using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Changes the members in the cluster's metadata. <see cref="ClusterGroup"/> then makes the group of partition 0 match. Every change also
/// writes one common row, on condition that it is unchanged, so changes come one after another. Thread-safe.
/// </summary>
internal sealed class MemberEditor(PartitionReplica replica, ClusterMembers members)
{
    /// <summary>Adds or replaces a member.</summary>
    /// <param name="change">
    /// Returns the member for the current list. Throws if the request is invalid. It can be called several times.
    /// </param>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public async Task<ClusterMember> SetAsync(Func<IReadOnlyList<ClusterMember>, ClusterMember> change)
    {
        ClusterMember? changed = null;
        await ChangeAsync((known, current) =>
        {
            changed = change(current);
            members.RequireFourVoters(known, changed);
            return [MemberRows.Write(known, changed)];
        }).ConfigureAwait(false);
        return changed!;
    }

    /// <summary>
    /// Records the peer URL at which a member runs. Another member that is recorded there has moved, too. It gets the former URLs of this
    /// one until its own are known, so URLs stay unique even if two members have exchanged them.
    /// </summary>
    /// <exception cref="RefusedException">The member does not exist, it was not written, or that is unknown.</exception>
    public Task MoveAsync(ulong member, string url) => ChangeAsync((known, current) =>
    {
        var moved = MemberRules.Get(current, member);
        return
        [
            MemberRows.Write(known, moved with { PeerUrls = [url] }),
            .. from other in current
               where other.Id != member && other.PeerUrls.Contains(url)
               select MemberRows.Write(known, other with { PeerUrls = moved.PeerUrls }),
        ];
    });

    /// <summary>Makes a member a witness that was added and has not started yet. Does nothing if it is one.</summary>
    /// <exception cref="RefusedException">The member cannot become a witness, or it was not written.</exception>
    public async Task SetWitnessAsync(ulong member)
    {
        await members.WaitForStartsAsync(except: member).ConfigureAwait(false);
        await ChangeAsync((known, current) =>
        {
            if (MemberRules.Get(current, member).IsWitness)
            {
                return [];
            }

            members.RequireWitnesses(known, member);
            MemberRules.CheckWitness(current, member);
            members.RequireFourVoters(known, MemberRules.Get(current, member) with { IsWitness = true });
            return [MemberRows.WriteWitness(member)];
        }).ConfigureAwait(false);
    }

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
        await ChangeAsync((known, current) =>
        {
            check(current);
            needing = FindNeeding(known, current, member, responding);
            if (needing.Count == 0)
            {
                return [.. Remove(current, member, responding), PartitionMapRows.Confirm(known)];
            }

            // Without a majority, a partition cannot move its replicas, and the removal would never end.
            var lost = PartitionMapRows.Decode(known)
                .Where(entry => needing.Contains(entry.Id) && !entry.IsChanging && !MajorityNeeds.HasMajority(entry, [.. responding]))
                .Select(static entry => entry.Id).ToList();
            return lost.Count > 0 ? throw new RefusedException(MemberRefusals.MajorityLost(lost))
                : responding.Contains(member) && members.CanDrain(known) ? [MemberRows.WriteDraining(member, isDraining: true)]
                : throw new RefusedException(MemberRefusals.MemberNeeded(needing));
        }, member).ConfigureAwait(false);
        return needing;
    }

    /// <summary>Removes the members that are marked for it and that no partition needs any more.</summary>
    /// <param name="responding">The members that respond.</param>
    /// <exception cref="RefusedException">They were not removed, or that is unknown.</exception>
    public Task RemoveDrainedAsync(IReadOnlySet<ulong> responding) => ChangeAsync((known, current) =>
    [
        // One at a time: without the first one, partitions may need the next one.
        .. current.Where(member => IsDrained(known, current, member, responding)).Take(1)
            .SelectMany(member => Remove(current, member.Id, responding)),
        PartitionMapRows.Confirm(known),
    ]);

    /// <summary>Returns whether a marked member can leave now. Partition 0 can need it again, if a member has failed since.</summary>
    public bool IsDrained(
        MetadataSnapshot known, IReadOnlyList<ClusterMember> current, ClusterMember member, IReadOnlySet<ulong> responding) =>
        member.IsDraining && FindNeeding(known, current, member.Id, responding).Count == 0
        && MajorityNeeds.CanDoWithout(replica.GetMembers().Voters, member.Id, responding, replica.FindWorking);

    /// <summary>Returns the partitions that need a member for their majority.</summary>
    public IReadOnlyList<uint> FindNeeding(
        MetadataSnapshot known, IReadOnlyList<ClusterMember> current, ulong member, IReadOnlySet<ulong> responding) =>
        MajorityNeeds.Find(
            PartitionMapRows.Decode(known), [.. current.Select(static other => other.Id).Where(responding.Contains)], member,
            replica.FindWorking);

    /// <summary>Removes a lost member, and gives a learner its vote. Returns false if one of them is not a member any more.</summary>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public async Task<bool> ReplaceAsync(ulong lost, ulong standby)
    {
        var isPossible = false;
        await ChangeAsync((known, current) =>
        {
            var learner = current.FirstOrDefault(member => member.Id == standby);
            isPossible = learner is { IsLearner: true } && current.Any(member => member.Id == lost);
            return isPossible ? [.. MemberRows.Remove(lost), MemberRows.Write(known, learner! with { IsLearner = false })] : [];
        }, lost).ConfigureAwait(false);
        return isPossible;
    }

    /// <summary>Gives a non-voting member a vote in partition 0. <see cref="VoterKeeper"/> takes one away some seconds later.</summary>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public Task GiveVoteAsync(ulong member) => ChangeAsync((_, _) => [MemberRows.WriteNonVoting(member, isNonVoting: false)]);

    /// <summary>Returns the writes that remove a member and pass its vote on, so that quick removals leave enough voters.</summary>
    private static IEnumerable<MetadataWrite> Remove(IReadOnlyList<ClusterMember> current, ulong member, IReadOnlySet<ulong> responding) =>
        VoterChoice.FindSuccessor(current, member, responding) is { } successor
            ? [.. MemberRows.Remove(member), MemberRows.WriteNonVoting(successor, isNonVoting: false)]
            : MemberRows.Remove(member);

    private async Task ChangeAsync(
        Func<MetadataSnapshot, IReadOnlyList<ClusterMember>, IReadOnlyList<MetadataWrite>> change, ulong? leaving = null)
    {
        var isWritten = false;
        while (!isWritten)
        {
            var read = await replica.Metadata.ReadAsync().ConfigureAwait(false);
            var known = read.IsConfirmed ? read.Snapshot : throw new RefusedException(Refusals.Of(read.End));
            members.RequireMemberChanges(known, leaving);
            var current = members.Read(known);
            var writes = change(known, current);

            // Initial members that have not started yet have no row. Members that are added later know them only from the metadata.
            var missing = current.Select(member => MemberRows.Write(known, member))
                .Where(write => !known.Rows.ContainsKey(write.Key) && writes.All(other => other.Key != write.Key));
            var witnesses = current.Where(static member => member.IsWitness).Select(static member => MemberRows.WriteWitness(member.Id))
                .Where(write => !known.Rows.ContainsKey(write.Key) && writes.All(other => other.Key != write.Key));
            isWritten = await replica.Metadata.WriteAsync([MemberRows.Serialize(known), .. writes, .. missing, .. witnesses])
                .ConfigureAwait(false);
        }
    }
}
