using Coordination.Raft.Members;
using Coordination.Replication.Members;

namespace Coordination.Replication.Planning;

/// <summary>The member that a membership change waits for.</summary>
/// <param name="Member">The member.</param>
/// <param name="Reason">Its problem.</param>
public sealed record Obstacle(ulong Member, Reason Reason);

/// <summary>
/// Chooses the next step toward the wanted members of a group, on its leader. Any leader can take over between two steps. A pure function.
/// </summary>
internal sealed class MemberChoice(GroupView view, WantedMembers wanted)
{
    private readonly ReplicaMembers _group = view.Members;

    /// <summary>Gets the learner whose promotion has just failed. It is skipped once, so that it does not block the other steps.</summary>
    public ulong Lagging { get; init; }

    /// <summary>Returns the first safe step, or else the obstacle of the first one. Both are null if there is nothing to do now.</summary>
    public (MembersChange? Step, Obstacle? Obstacle) Decide()
    {
        var steps = _group.IsSettled ? ListSteps().ToList() : [];
        return steps.Find(step => FindObstacle(step) is null) is { } safe
            ? (safe, null)
            : (null, steps.Select(FindObstacle).FirstOrDefault());
    }

    /// <summary>
    /// The safety check of every membership change: new voters are ready, and the leader afterwards reaches a ready majority. A membership
    /// takes effect when it is appended, so a group without that majority could not even undo the change.
    /// </summary>
    private Obstacle? FindObstacle(MembersChange step)
    {
        ulong[] voters = [.. _group.Voters.Union(step.Promote).Except(step.Demote).Except(step.Remove)];
        if (voters.SequenceEqual(_group.Voters))
        {
            return null;
        }

        var after = view with { Members = _group with { Voters = voters } };
        var leaders = voters.Contains(view.Self) ? [view.Self] : after.Candidates.Where(IsReady);

        // Each of two members is a majority with their witness, so the core shrinks to them only when both have the log (ADR 0017).
        var needsBoth = voters.Any(_group.Witnesses.Contains) && after.Candidates.Count() == 2 && view.Candidates.Count() > 2;
        var canCommit = leaders.Any(leader => after.ReachesMajority(leader, IsReady)
            && (!needsBoth || after.Candidates.All(one => IsReady(one) && view.Cluster.AreLinked(leader, one))));
        return FindFirstProblem(step.Promote)
            ?? (canCommit ? null : FindFirstProblem(voters) ?? new Obstacle(voters.FirstOrDefault(view.Self), Reason.CutLink));
    }

    /// <summary>Additions come first, then promotions, then removals, so that new voters are ready before old ones leave.</summary>
    private IEnumerable<MembersChange> ListSteps()
    {
        // A new member is a learner with data until its first start says that it is a witness. It cannot become one within the group.
        if (_group.Learners.Intersect(wanted.Witnesses).Except(_group.Witnesses).ToArray() is [var mistaken, ..])
        {
            return [new MembersChange { Remove = [mistaken] }];
        }

        ulong[] known = [.. _group.Voters, .. _group.Learners];
        if (wanted.Voters.Concat(wanted.Learners).Except(known).ToArray() is [var added, ..])
        {
            return [new MembersChange { AddLearners = [added], Witnesses = [.. wanted.Witnesses.Where(id => id == added)] }];
        }

        ulong[] promoted = [.. _group.Learners.Intersect(wanted.Voters)];
        ulong[] removed = [.. OrderForLeaving(known.Except(wanted.Voters).Except(wanted.Learners))];
        var demoted = _group.Voters.Count > wanted.Voters.Count ? OrderForLeaving(_group.Voters.Intersect(wanted.Learners)) : [];
        return wanted.IsMove ? [new MembersChange { Promote = promoted, Remove = removed }] :
        [
            .. demoted.Select(static id => new MembersChange { Demote = [id] }),
            .. promoted.Select(id => new MembersChange { Promote = [id], Remove = [.. FindExchanged().Take(1)] }),
            .. removed.Select(static id => new MembersChange { Remove = [id] }),
        ];
    }

    /// <summary>
    /// Returns the voters that can leave together with a promotion. A full group with a witness has no room for another voter. And a dead
    /// voter raises the majority, so the group would stop if the new voter failed.
    /// </summary>
    private ulong[] FindExchanged()
    {
        var isFull = _group.Witnesses.Count > 0 && view.Candidates.Count() >= Membership.FullVotersMax;
        return OrderForLeaving(_group.Voters.Except(wanted.Voters).Where(id => isFull || (!wanted.Learners.Contains(id) && !IsReady(id))));
    }

    /// <summary>Members with a problem leave first. The leader leaves last, so that its successor is one that stays.</summary>
    private ulong[] OrderForLeaving(IEnumerable<ulong> members) => [.. members.OrderBy(IsReady).ThenBy(id => id == view.Self)];

    private bool IsReady(ulong member) => FindProblem(member) is null;

    private Obstacle? FindFirstProblem(IEnumerable<ulong> members) => members.Select(FindProblem).OfType<Obstacle>().FirstOrDefault();

    private Obstacle? FindProblem(ulong member) => view.FindProblem(member) is { } reason ? new Obstacle(member, reason)
        : member == Lagging || view.FindProgress(member).MatchIndex < wanted.RequiredIndex ? new Obstacle(member, Reason.Behind)
        : null;
}
