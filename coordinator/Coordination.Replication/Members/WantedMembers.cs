using Coordination.Raft.Members;

namespace Coordination.Replication.Members;

/// <summary>
/// The members that a group should have, and the steps to get there. Each step changes or exchanges one member, so any leader can take
/// over between two steps.
/// </summary>
/// <param name="Voters">The members that should vote, in ascending order.</param>
/// <param name="Learners">The members that should have the data without a vote, in ascending order.</param>
public sealed record WantedMembers(IReadOnlyList<ulong> Voters, IReadOnlyList<ulong> Learners)
{
    /// <summary>The number of entries that a new member can lack when it gets a vote.</summary>
    private const ulong LagMax = 1000;

    /// <summary>Gets the members that join as witnesses. They are also in one of the other lists.</summary>
    public IReadOnlyList<ulong> Witnesses { get; init; } = [];

    /// <summary>Gets the member that makes the changes. It loses its vote last, so that its successor is one that stays a voter.</summary>
    public ulong Leader { get; init; }

    /// <summary>Returns whether the group has these members, and no change is pending.</summary>
    public bool AreReached(ReplicaMembers group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return IsSettled(group) && group.Voters.SequenceEqual(Voters) && group.Learners.SequenceEqual(Learners)
            && !Witnesses.Except(group.Witnesses).Any();
    }

    /// <summary>
    /// Returns the leader's next change; null while no change is possible. Additions come first, then promotions, then removals, so the
    /// number of voters does not fall before the new ones can vote. A new member is a learner until it has the data. A voter becomes a
    /// learner only while the group has more voters than it should.
    /// </summary>
    public MembersChange? FindStep(ReplicaMembers group)
    {
        ArgumentNullException.ThrowIfNull(group);
        if (!IsSettled(group))
        {
            return null;
        }

        // A new member is a learner with data until its first start says that it is a witness. It cannot become one within the group.
        ulong[] mistaken = [.. group.Learners.Intersect(Witnesses).Except(group.Witnesses)];
        if (mistaken.Length > 0)
        {
            return new MembersChange { Remove = [mistaken[0]] };
        }

        ulong[] known = [.. group.Voters, .. group.Learners];
        ulong[] wanted = [.. Voters, .. Learners];
        if (wanted.Except(known).Any())
        {
            var added = wanted.Except(known).First();
            return new MembersChange { AddLearners = [added], Witnesses = [.. Witnesses.Where(id => id == added)] };
        }

        if (FindDemotion(group) is { } demotion)
        {
            return demotion;
        }

        ulong[] ready = [.. group.Learners.Where(id => Voters.Contains(id) && HasCaughtUp(group, id))];
        if (ready.Length > 0)
        {
            // Promote and remove in one step in two cases. A full group with a witness has no room for another voter.
            // A dead voter raises the majority, so the group would stop if the new voter failed.
            var isFull = group.Witnesses.Count > 0 && group.Voters.Except(group.Witnesses).Count() >= Membership.FullVotersMax;
            var exchanged = group.Voters.Except(Voters).Where(id => isFull || (!Learners.Contains(id) && !IsActive(group, id)));
            return new MembersChange { Promote = [ready[0]], Remove = [.. exchanged.OrderBy(id => IsActive(group, id)).Take(1)] };
        }

        // With a witness, the removal of a running member can have to wait for a member that is down, so that one is removed first.
        ulong[] unwanted = [.. known.Except(wanted).OrderBy(id => group.Witnesses.Count > 0 && IsActive(group, id))];
        return unwanted.Length > 0 ? new MembersChange { Remove = [unwanted[0]] } : null;
    }

    private static bool IsSettled(ReplicaMembers group) => group is { IsCommitted: true, IsJoint: false };

    private static bool IsActive(ReplicaMembers group, ulong member) =>
        !group.Progress.Any(progress => progress.Member == member && !progress.IsRecentlyActive);

    private static bool HasCaughtUp(ReplicaMembers group, ulong member) => group.Progress.Any(progress =>
        progress.Member == member && progress is { IsRecentlyActive: true, MatchIndex: > 0 }
        && progress.MatchIndex + LagMax >= group.CommitIndex);

    /// <summary>Returns the demotion of a voter, if a majority of the remaining ones responds. Voters that are down come first.</summary>
    private MembersChange? FindDemotion(ReplicaMembers group)
    {
        var active = group.Progress.Where(static progress => progress.IsRecentlyActive).Select(static progress => progress.Member)
            .Intersect(group.Voters).ToList();
        var demoted = group.Voters.Intersect(Learners).OrderBy(active.Contains).ThenBy(id => id == Leader).FirstOrDefault();
        return demoted != 0 && group.Voters.Count > Voters.Count && 2 * active.Count(id => id != demoted) > group.Voters.Count - 1
            ? new MembersChange { Demote = [demoted] }
            : null;
    }
}
