using Coordination.Partitioning.Maps;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Members;

/// <summary>A voter that is lost, and the learner that gets its vote.</summary>
/// <param name="Lost">The voter.</param>
/// <param name="Standby">The learner.</param>
internal sealed record ReplacementPlan(ClusterMember Lost, ClusterMember Standby)
{
    /// <summary>
    /// Returns the next replacement, or null if none is possible. It is safe only if a majority of the voters responds before and after
    /// each step, and if no partition loses its majority with the member. A witness is never replaced, because a standby has data.
    /// </summary>
    /// <param name="members">The members.</param>
    /// <param name="group">The group of partition 0, as its leader knows it.</param>
    /// <param name="map">The partitions.</param>
    /// <param name="silent">The members that have not responded for the configured time.</param>
    /// <param name="present">The members that respond, can store entries, and have caught up.</param>
    public static ReplacementPlan? Find(
        IReadOnlyList<ClusterMember> members, ReplicaMembers group, PartitionMap map, IReadOnlySet<ulong> silent,
        IReadOnlySet<ulong> present)
    {
        ulong[] voters = [.. members.Where(static member => member.IsVoter).Select(static member => member.Id)];
        var isSettled = group.IsSettled && group.Voters.Order().SequenceEqual(voters.Order());

        // The group has one more voter for a moment, and the standby responds, too.
        var isSafe = voters.Count(present.Contains) + 1 >= Majority.Of(voters.Length + 1);
        var lost = members.Where(member =>
            member is { IsLearner: false, IsWitness: false } && silent.Contains(member.Id)
            && map.All.All(entry => entry.Id == 0 || SurvivesWithout(entry, member.Id, present)));
        var standbys = members.Where(member =>
            member is { IsLearner: true, IsWitness: false, HasStarted: true } && present.Contains(member.Id));
        var plans =
            from member in lost
            from standby in standbys
            where KeepsZones(members, member, standby)
            orderby standby.Zone == member.Zone descending
            select new ReplacementPlan(member, standby);
        return isSettled && isSafe ? plans.FirstOrDefault() : null;
    }

    /// <summary>
    /// Returns whether the members stay spread at least as evenly over the zones. Beside a witness, the standby must be in the same zone,
    /// so that each of two sites keeps a majority together with the witness.
    /// </summary>
    private static bool KeepsZones(IReadOnlyList<ClusterMember> members, ClusterMember lost, ClusterMember standby)
    {
        if (lost.Zone.Length > 0 && members.Any(static member => member.IsWitness))
        {
            return standby.Zone == lost.Zone;
        }

        return CountOthers(standby.Zone) <= CountOthers(lost.Zone);

        int CountOthers(string zone) =>
            zone.Length == 0 ? 0 : members.Count(member => !member.IsLearner && member.Id != lost.Id && member.Zone == zone);
    }

    private static bool SurvivesWithout(PartitionEntry entry, ulong lost, IReadOnlySet<ulong> present) =>
        !entry.Voters.Contains(lost)
        || (entry.Replicas.Any(member => member != lost && present.Contains(member))
            && entry.Voters.Count(member => member != lost && present.Contains(member)) >= Majority.Of(entry.Voters.Count));
}
