namespace Coordination.Replication.Planning;

/// <summary>
/// Decides when a replica stops taking part, so that the others elect a leader to which no transfer is possible (ADR 0033). Pure functions.
/// </summary>
internal static class FollowerChoice
{
    /// <summary>Returns whether members with much faster disks can lead the group, while this one waits for its own.</summary>
    public static bool HasFasterLeader(GroupView view) => view.FindLeaders(view.IsFaster).Length > 0;

    /// <summary>
    /// Returns whether the members beyond a cut link can lead the group, together with faster members that reach them, such as a witness.
    /// Their own reports cannot arrive, so their disks count as faster.
    /// </summary>
    public static bool HasLeaderBeyondCut(GroupView view)
    {
        var cut = view.Cluster.Disconnected;
        var bridges = view.Cluster.Reports.Where(one => view.IsFaster(one.Key) && one.Value.Peers.Intersect(cut).Any()).ToDictionary();
        var beyond = bridges.Values.SelectMany(static report => report.Peers).Intersect(cut).ToList();
        return view.Candidates.Any(beyond.Contains) && view.Members.HasMajority(one => beyond.Contains(one) || bridges.ContainsKey(one));
    }

    /// <summary>Returns whether another member leads, and it and a majority without this member have disk space.</summary>
    public static bool CanOthersContinue(GroupView view, ulong leader) =>
        leader != 0 && leader != view.Self && view.IsFree(leader) && view.HaveOthersSpace;

    /// <summary>
    /// Returns the voters whose majority needs a full disk, and that cannot hand over, because all who can commit are beyond a cut link.
    /// Only a member between the two sides, such as a witness, has the reports to see that.
    /// </summary>
    public static ulong[] FindStranded(GroupView view)
    {
        var cluster = view.Cluster;
        var leaders = cluster.Full.Count == 0 ? [] : Array.FindAll(view.FindLeaders(cluster.HasWorkingDisk), cluster.Reports.ContainsKey);
        return leaders.Length == 0 ? [] :
        [
            .. view.Members.Voters.Where(voter => voter != view.Self && cluster.Reports.ContainsKey(voter)
                && view.ReachesMajority(voter, static _ => true) && !view.ReachesMajority(voter, cluster.HasSpace)
                && !leaders.Any(leader => cluster.AreLinked(voter, leader))),
        ];
    }

    /// <summary>Returns the members without a leader of partition 0, if the group can do without them. A lock needs both groups.</summary>
    public static IReadOnlyList<ulong> FindDetached(GroupView view) => view.Cluster.Detached.Count > 0
        && view.FindLeaders(one => view.Cluster.Find(one) is { HasLeader: true } && !view.Cluster.HasStalledDisk(one)).Length > 0
            ? view.Cluster.Detached
            : [];

    /// <summary>Returns whether a majority waits for the messages of a slow leader, and can do without it.</summary>
    public static bool CanReplaceSlowLeader(GroupView view, ulong leader) =>
        view.Cluster.Find(leader) is { IsSlowLeader: true } && view.Cluster.Find(view.Self) is { IsCongested: true }
        && view.FindLeaders(one => one != leader && view.Cluster.Find(one) is { IsCongested: true } && view.HasQuickDisk(one)).Length > 0;
}
