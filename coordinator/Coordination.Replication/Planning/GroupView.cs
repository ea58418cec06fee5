using Coordination.Replication.Members;

namespace Coordination.Replication.Planning;

/// <summary>The input of all decisions about a group: its members and their progress, links, disks and space. Immutable.</summary>
public sealed record GroupView
{
    /// <summary>The entries that a member can lack, and still be up to date. A busy group commits them during a round trip.</summary>
    private const ulong LagMax = 1000;

    /// <summary>The factor by which other disks must be faster. Disks that are about equally slow then never change a leader.</summary>
    private const int FasterFactor = 3;

    internal GroupView(ClusterView cluster, ReplicaMembers members) => (Cluster, Members) = (cluster, members);

    /// <summary>Gets the member that has this view.</summary>
    public ulong Self => Cluster.Self;

    /// <summary>Gets the members of the group. Only its leader knows their progress.</summary>
    public ReplicaMembers Members { get; internal init; }

    /// <inheritdoc cref="ClusterView.Full"/>
    public IReadOnlyList<ulong> Full => Cluster.Full;

    internal ClusterView Cluster { get; }

    /// <summary>Gets the voters with data.</summary>
    internal IEnumerable<ulong> Candidates => Members.Voters.Except(Members.Witnesses);

    /// <summary>Gets a value that indicates whether a majority without this member is connected, and has disk space.</summary>
    internal bool HaveOthersSpace => Members.HasMajority(one => one != Self && IsFree(one));

    /// <summary>Gets the last entry that any member has stored.</summary>
    internal ulong LastStoredIndex => Members.Progress.Select(static one => one.MatchIndex).Append(Members.CommitIndex).Max();

    /// <summary>Returns whether this member has a connection to another one, or is that one.</summary>
    public bool IsConnected(ulong member) => Cluster.IsConnected(member);

    /// <summary>Returns whether a member has responded to the leader lately.</summary>
    public bool IsActive(ulong member) => member == Self || FindProgress(member).IsRecentlyActive;

    /// <summary>Returns whether a member has nearly all committed entries.</summary>
    public bool HasCaughtUp(ulong member) =>
        member == Self || (FindProgress(member).MatchIndex is > 0 and var match && match + LagMax >= Members.CommitIndex);

    /// <summary>
    /// Returns false if a member is down, or its disk is full or stalled, while a majority continues without it. If the majority is full
    /// too, full members count, so that an operator can replace them.
    /// </summary>
    public bool CanStore(ulong member) => !Cluster.HasStalledDisk(member) && (IsFree(member) || !Members.HasMajority(IsFree));

    /// <summary>Returns whether the leader can count on a member for its next commit.</summary>
    public bool IsReady(ulong member) => FindProblem(member) is null;

    /// <summary>Returns the largest subset of some members that can commit together: they can store entries, and reach a leader.</summary>
    public ulong[] FindWorking(IEnumerable<ulong> members)
    {
        ulong[] storing = [.. members.Where(CanStore)];
        return storing.Select(leader => Array.FindAll(storing, member => Cluster.AreLinked(leader, member)))
            .MaxBy(static reached => reached.Length) ?? [];
    }

    /// <summary>Returns whether any member that reports to this one hears from a member. Members report only during a problem.</summary>
    public bool IsHeardByAnyone(ulong member) => Cluster.IsHeardByAnyone(member);

    /// <summary>Returns why the leader cannot count on a member, or null.</summary>
    public Reason? FindProblem(ulong member) =>
        !Cluster.IsConnected(member) ? Reason.Unreachable
        : !CanStore(member) ? (Cluster.HasStalledDisk(member) ? Reason.StalledDisk : Reason.FullDisk)
        : !IsActive(member) ? Reason.Unreachable
        : !HasCaughtUp(member) ? Reason.Behind
        : null;

    internal MemberProgress FindProgress(ulong member) => Members.Progress.FirstOrDefault(progress => progress.Member == member);

    /// <summary>Returns whether a member is linked to a majority that meets a condition.</summary>
    internal bool ReachesMajority(ulong leader, Func<ulong, bool> counts) =>
        Members.HasMajority(voter => counts(voter) && Cluster.AreLinked(leader, voter));

    /// <summary>Returns the candidates that meet a condition, and are linked to a majority that does.</summary>
    internal ulong[] FindLeaders(Func<ulong, bool> counts) => [.. Candidates.Where(one => counts(one) && ReachesMajority(one, counts))];

    /// <summary>Returns whether this member's disk is stalled, and that of another one is much faster.</summary>
    internal bool IsFaster(ulong member) =>
        member != Self && Cluster.Waited >= Cluster.StallMin && Cluster.Find(member)?.DiskLatency * FasterFactor <= Cluster.Waited;

    /// <summary>Returns whether a member reports that its disk has no stall.</summary>
    internal bool HasQuickDisk(ulong member) => Cluster.Find(member)?.DiskLatency < Cluster.StallMin;

    /// <summary>A member that is down reports no full disk, and stores nothing either.</summary>
    internal bool IsFree(ulong member) => Cluster.HasSpace(member) && Cluster.IsConnected(member);
}
