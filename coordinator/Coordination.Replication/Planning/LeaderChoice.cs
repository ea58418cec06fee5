namespace Coordination.Replication.Planning;

/// <summary>A transfer of the leadership.</summary>
/// <param name="Successor">The member that should lead.</param>
/// <param name="Reason">Why the current leader is worse.</param>
internal sealed record LeaderMove(ulong Successor, Reason Reason);

/// <summary>
/// Chooses the leader of a group, on its current leader. For each <see cref="Reason"/> in turn, only the least affected candidates remain.
/// The leader wins all ties, so each transfer is an improvement, and a series of them ends. A pure function.
/// </summary>
internal sealed class LeaderChoice(GroupView view)
{
    private static readonly Reason[] Ranking = Enum.GetValues<Reason>();

    private readonly ClusterView _cluster = view.Cluster;
    private readonly ulong[] _faster = view.FindLeaders(view.IsFaster);
    private readonly ulong[] _slowSenders = [.. view.Cluster.SlowSenders.Where(view.Cluster.Reports.ContainsKey)];

    /// <summary>Gets a value that indicates whether the leader is stopping, or loses its vote.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Gets the members that should lead if they are healthy.</summary>
    public IReadOnlyList<ulong> Preferred { get; init; } = [];

    /// <summary>Gets the target of a transfer that has just failed. It loses ties.</summary>
    public ulong FailedTarget { get; init; }

    /// <summary>Returns the transfer to a better leader, or null if there is none.</summary>
    public LeaderMove? Decide()
    {
        var best = view.Candidates.Union([view.Self]).ToList();
        Reason? decisive = null;
        foreach (var reason in Ranking)
        {
            var least = best.Min(member => Measure(reason, member));
            best.RemoveAll(member => Measure(reason, member) > least);
            decisive ??= best.Contains(view.Self) ? null : reason;
        }

        var successors = best.OrderBy(member => member == FailedTarget).ThenBy(_slowSenders.Contains)
            .ThenByDescending(member => view.FindProgress(member).MatchIndex);
        return decisive is { } found ? new LeaderMove(successors.First(), found) : null;
    }

    private int Measure(Reason reason, ulong member) => reason == Reason.CutLink
        ? view.Members.Voters.Concat(view.Members.Learners).Intersect(_cluster.Disconnected).Count(cut => !_cluster.AreLinked(member, cut))
        : Convert.ToInt32(Applies(reason, member, isLeader: member == view.Self));

    private bool Applies(Reason reason, ulong member, bool isLeader) => reason switch
    {
        Reason.Unreachable => !isLeader && !CanTakeOver(member),
        Reason.Leaving => isLeader && IsLeaving,
        Reason.StalledDisk => _faster.Length > 0 && !_faster.Contains(member),
        Reason.Behind => !isLeader && !(view.HasCaughtUp(member) && view.ReachesMajority(member, static _ => true)),
        Reason.FullDisk => !_cluster.HasSpace(member),
        Reason.NoMajority => !view.ReachesMajority(member, _cluster.HasWorkingDisk),
        Reason.Unproven => !isLeader && IsUnproven(member),
        Reason.SlowLink => isLeader ? _slowSenders.Length > 0 : MayReceiveSlowly(member),
        _ => !Preferred.Contains(member),
    };

    /// <summary>
    /// A successor and a majority must store their votes in time. It also needs the whole log, and a full disk may never take the rest.
    /// A faster member counts as active, because a disk that blocks the leader's loop also keeps it from seeing responses.
    /// </summary>
    private bool CanTakeOver(ulong member) => _cluster.IsConnected(member)
        && (_faster.Contains(member) || (view.IsActive(member) && CanVoteInTime(member) && view.Members.HasMajority(CanVoteInTime)))
        && (_cluster.HasSpace(member) || view.FindProgress(member).MatchIndex >= view.LastStoredIndex);

    private bool CanVoteInTime(ulong member) =>
        _cluster.Find(member) is null ? _cluster.IsConnected(member) || _cluster.IsHeardByAnyone(member) : view.HasQuickDisk(member);

    private bool IsUnproven(ulong member) => _cluster.Find(member) is { } report
        && (report.WasBypassed || (!report.HasLeader && _cluster.Find(view.Self) is { HasLeader: true })
            || view.Members.Voters.Concat(view.Members.Learners).Any(one => _cluster.IsConnected(one) && !_cluster.AreLinked(member, one)));

    /// <summary>A single slow sender may have the slow link itself. Slow disks delay data too, and another leader would not help.</summary>
    private bool MayReceiveSlowly(ulong member) => _cluster.Find(member) is { HasSlowSenders: true }
        || (_slowSenders is [var only] && only == member)
        || (_slowSenders.Length > 0 && !view.FindLeaders(view.HasQuickDisk).Contains(member));
}
