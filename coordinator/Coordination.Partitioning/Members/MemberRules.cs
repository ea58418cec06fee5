using Coordination.Partitioning.Requests;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Members;

/// <summary>etcd's rules for changes of members, which keep an operator from losing the majority by mistake.</summary>
/// <param name="IsStrict">Whether changes need enough started and connected members (<c>--strict-reconfig-check</c>).</param>
/// <param name="LearnersMax">The maximum number of learners (<c>--max-learners</c>).</param>
internal sealed record MemberRules(bool IsStrict, int LearnersMax)
{
    /// <summary>The maximum number of voters with data in a cluster with a witness (docs/adr/0017-witnesses.md).</summary>
    public const int FullVotersMax = 4;

    /// <summary>Checks the addition of a member.</summary>
    /// <param name="current">The members.</param>
    /// <param name="added">The new one.</param>
    /// <param name="connected">The members that are connected to this one for a while, with this one.</param>
    /// <exception cref="RefusedException">The member cannot be added.</exception>
    public void CheckAddition(IReadOnlyList<ClusterMember> current, ClusterMember added, IReadOnlySet<ulong> connected)
    {
        CheckUrls(current, added);
        if (added.IsLearner && current.Count(static member => member.IsLearner) >= LearnersMax)
        {
            throw new RefusedException(MemberRefusals.TooManyLearners);
        }

        if (!added.IsLearner)
        {
            CheckVoters([.. current, added]);
        }

        ClusterMember[] voters = [.. current.Where(static member => member.IsVoter)];
        var started = voters.Count(static member => member.HasStarted);
        var isOnly = started == 1 && voters.Length == 1;
        if (IsStrict && !added.IsLearner && !isOnly && started < Majority.Of(voters.Length + 1))
        {
            throw new RefusedException(MemberRefusals.NotEnoughStarted);
        }

        // The new member may not start, so the others must be able to form the larger majority without it.
        if (IsStrict && voters.Length > 1 && voters.Count(member => connected.Contains(member.Id)) < Majority.Of(voters.Length + 1))
        {
            throw new RefusedException(MemberRefusals.Without(voters.Where(one => !connected.Contains(one.Id))));
        }
    }

    /// <summary>Checks the removal of a member.</summary>
    /// <param name="current">The members.</param>
    /// <param name="removed">The id of the removed one.</param>
    /// <param name="connected">The members that are connected to this one for a while, with this one.</param>
    /// <param name="responds">Whether the removed one responds now, even if it has only just connected.</param>
    /// <exception cref="RefusedException">The member does not exist, or cannot be removed.</exception>
    public void CheckRemoval(IReadOnlyList<ClusterMember> current, ulong removed, IReadOnlySet<ulong> connected, bool responds = false)
    {
        var member = Get(current, removed);
        ClusterMember[] rest = [.. current.Where(other => other is { IsLearner: false, IsDraining: false } && other.Id != removed)];
        if (member.IsLearner || member.IsDraining)
        {
            return;
        }

        if (rest.Length > 0 && rest.All(static other => other.IsWitness))
        {
            throw new RefusedException(MemberRefusals.OnlyWitnessLeft);
        }

        if (rest.Length == 0 || (IsStrict && rest.Count(static other => other.HasStarted) < Majority.Of(rest.Length)))
        {
            throw new RefusedException(MemberRefusals.NotEnoughStarted);
        }

        // The removal of a member that is down, or has no vote, does not make the majority smaller.
        var isUp = responds || connected.Contains(removed);
        ClusterMember[] voters = [.. rest.Where(static other => other.IsVoter)];
        var hasMajority = voters.Count(other => connected.Contains(other.Id)) >= Majority.Of(voters.Length);
        if (member.IsVoter && (voters.All(static other => other.IsWitness) || (IsStrict && isUp && !hasMajority)))
        {
            throw new RefusedException(MemberRefusals.Without(voters.Where(one => !connected.Contains(one.Id))));
        }

        // The group would postpone this removal until both remaining members with data have the log.
        if (IsStrict && isUp && CountBesideWitness(rest) == 2
            && rest.Any(other => !other.IsWitness && !connected.Contains(other.Id)))
        {
            throw new RefusedException(MemberRefusals.Without(rest.Where(one => !connected.Contains(one.Id))));
        }
    }

    /// <summary>Checks that a cluster with a witness does not have too many voters with data.</summary>
    /// <exception cref="RefusedException">It would have too many.</exception>
    public static void CheckVoters(IReadOnlyList<ClusterMember> members)
    {
        if (CountBesideWitness(members) > FullVotersMax)
        {
            throw new RefusedException(MemberRefusals.TooManyForWitness);
        }
    }

    /// <summary>Returns the number of voters with data if the cluster has a witness, and 0 otherwise.</summary>
    public static int CountBesideWitness(IReadOnlyList<ClusterMember> members) => members.Any(static member => member.IsWitness)
        ? members.Count(static member => member is { IsWitness: false, IsLearner: false })
        : 0;

    /// <summary>Checks that a member can become a witness.</summary>
    /// <exception cref="RefusedException">It has run or is a learner, or the cluster has a witness or too many other voters.</exception>
    public static void CheckWitness(IReadOnlyList<ClusterMember> current, ulong witness)
    {
        var member = Get(current, witness);
        if (member.HasStarted || member.IsLearner || current.Any(static other => other.IsWitness))
        {
            throw new RefusedException(MemberRefusals.NoWitness(
                member.HasStarted ? "it has run with data before"
                : member.IsLearner ? "it was added as a learner, and a witness needs a vote"
                : "the cluster has one already"));
        }

        CheckVoters([.. current.Where(other => other.Id != witness), member with { IsWitness = true }]);
    }

    /// <summary>Checks that no other member has one of a member's peer URLs.</summary>
    /// <exception cref="RefusedException">Another member has one.</exception>
    public static void CheckUrls(IReadOnlyList<ClusterMember> current, ClusterMember changed)
    {
        if (current.Any(other => other.Id != changed.Id && other.PeerUrls.Intersect(changed.PeerUrls).Any()))
        {
            throw new RefusedException(MemberRefusals.PeerUrlExists);
        }
    }

    /// <summary>Returns a member.</summary>
    /// <exception cref="RefusedException">No member has this id.</exception>
    public static ClusterMember Get(IReadOnlyList<ClusterMember> current, ulong id) =>
        current.FirstOrDefault(member => member.Id == id) ?? throw new RefusedException(MemberRefusals.MemberNotFound);
}
