using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;

namespace Coordination.Simulation.Checkers;

/// <summary>
/// Checks membership changes (Raft paper, section 6; thesis, chapter 4). A leader changes the membership only after the last change is
/// committed and it has committed an entry in its own term. Consecutive memberships have overlapping majorities.
/// </summary>
internal static class MembershipChecker
{
    /// <summary>Checks a membership entry that a leader with the commit index <paramref name="committed"/> appends to its log.</summary>
    public static void OnLeaderAppends(ReplicaRecord leader, Entry entry, LogIndex committed)
    {
        if (leader.Memberships.LatestIndex > committed)
        {
            throw new ViolationException(
                Rules.ConfigurationSafety,
                $"{leader} changes the membership at {entry.Index} while the change at {leader.Memberships.LatestIndex} is not committed.");
        }

        if (!leader.Log.TryGet(committed, out var last) || last.Term != entry.Term)
        {
            throw new ViolationException(
                Rules.ConfigurationSafety,
                $"{leader} changes the membership in term {entry.Term} before it committed anything in that term.");
        }
    }

    /// <summary>
    /// Checks that the new voters of a production leader's entry have an entry of its term. Otherwise they could vote for no one, which the
    /// liveness rules notice only if the leader fails just then.
    /// </summary>
    public static void CheckPromotions(ReplicaRecord leader, Entry entry, ReplicaDirectory replicas)
    {
        // A later leader can have replaced what a learner had acknowledged.
        if (replicas.All.Any(replica => replica.DurableHardState.Term > entry.Term))
        {
            return;
        }

        foreach (var id in leader.Memberships.At(entry.Index).Voters.Except(leader.Memberships.At(entry.Index.Previous()).Voters))
        {
            if (replicas.Find(id) is { IsGone: false } voter && voter.Durable.Last.Term < entry.Term)
            {
                throw new ViolationException(
                    Rules.ConfigurationSafety, $"{leader} promotes {voter} at {entry.Index}, which has no entry of term {entry.Term}.");
            }
        }
    }

    /// <summary>Checks that a membership may follow the previous one in a log.</summary>
    public static void CheckStep(ReplicaRecord replica, LogIndex index, Membership previous, Membership next)
    {
        var contradiction = FindContradiction(previous, next);
        if (contradiction is not null)
        {
            throw new ViolationException(
                Rules.ConfigurationSafety, $"{replica}: at {index} the membership {next} follows {previous}: {contradiction}");
        }
    }

    private static string? FindContradiction(Membership previous, Membership next)
    {
        if (previous.IsJoint && next.IsJoint)
        {
            return "two joint memberships in a row.";
        }

        if (next.IsJoint)
        {
            return next.OutgoingVoters.SequenceEqual(previous.Voters) ? null : "the outgoing voters are not the voters before.";
        }

        if (previous.IsJoint)
        {
            var demoted = previous.LearnersNext.All(next.IsLearner);
            return !next.Voters.SequenceEqual(previous.Voters) ? "leaving the joint membership changes the voters."
                : demoted ? null
                : "an outgoing voter that was to become a learner did not.";
        }

        var difference = previous.Voters.Count(id => !next.Voters.Contains(id)) + next.Voters.Count(id => !previous.Voters.Contains(id));
        return difference <= 1 ? null : $"{difference} voters change in one step without a joint membership.";
    }
}
