using Coordination.Replication.Members;

namespace Coordination.Replication.Health;

/// <summary>
/// The health of a cluster as one member sees it, and the decisions that follow from it. A member without a report never counts as healthy.
/// </summary>
/// <param name="Self">This member.</param>
/// <param name="Reports">The current reports of this member and of those that it is connected to.</param>
/// <param name="Disconnected">The members that it has had no connection to or from for a while.</param>
/// <param name="Detached">The members that have not known the leader of partition 0 for a while, although this member does.</param>
internal sealed record HealthView(
    ulong Self, IReadOnlyDictionary<ulong, HealthReport> Reports, IReadOnlyList<ulong> Disconnected, IReadOnlyList<ulong> Detached)
{
    /// <summary>The factor by which other disks must be faster. Disks that are about equally slow then never change a leader.</summary>
    private const int FasterFactor = 3;

    /// <summary>Gets the view of a cluster without problems.</summary>
    public static HealthView Empty { get; } = new(0, new Dictionary<ulong, HealthReport>(), [], []);

    /// <summary>Returns the members that can lead a group with much faster disks, while this member waits for its own.</summary>
    public ulong[] FindFasterLeaders(ReplicaMembers group, TimeSpan waited) =>
        FindLeaders(group, (member, report) => member != Self && report.DiskLatency * FasterFactor <= waited);

    /// <summary>
    /// Returns whether the members beyond a cut link can lead a group, together with faster members that reach them, such as a witness.
    /// Their own reports cannot arrive, so their disks count as faster.
    /// </summary>
    public bool HasLeaderBeyondCut(ReplicaMembers group, TimeSpan waited)
    {
        var bridges = Reports.Where(one => one.Key != Self && one.Value.DiskLatency * FasterFactor <= waited
            && one.Value.Peers.Intersect(Disconnected).Any()).ToList();
        var beyond = bridges.SelectMany(static one => one.Value.Peers).Intersect(Disconnected).ToList();
        return group.Voters.Except(group.Witnesses).Intersect(beyond).Any()
            && HasMajority(group.Voters) && HasMajority(group.OutgoingVoters);

        bool HasMajority(IReadOnlyList<ulong> voters) =>
            voters.Count == 0 || voters.Intersect(beyond.Concat(bridges.Select(static one => one.Key))).Count() > voters.Count / 2;
    }

    /// <summary>Returns the members that can lead a group, and reach all members of it that this one reaches, and more.</summary>
    public ulong[] FindBetterConnectedLeaders(ReplicaMembers group) =>
    [
        .. FindLeaders(group, (member, report) => member == Self || !report.WasBypassed).Where(leader =>
            leader != Self && IsFitToLead(group, leader)
            && MembersOf(group).Any(member => Disconnected.Contains(member) && Reaches(leader, member))),
    ];

    /// <summary>Returns the members that reach a majority with disk space, if this member does not.</summary>
    public ulong[] FindLeadersWithSpace(ReplicaMembers group, Func<ulong, bool> hasSpace) =>
        !Reports.ContainsKey(Self) || CanCommit(group, Self, hasSpace) ? [] : FindCommitters(group, hasSpace);

    /// <summary>
    /// Returns the voters whose majority needs a full disk, and that cannot hand over, because all who can commit are beyond a cut link.
    /// Only a member between the two sides, such as a witness, has the reports to see that.
    /// </summary>
    public ulong[] FindStranded(ReplicaMembers group, Func<ulong, bool> hasSpace) =>
        FindCommitters(group, hasSpace) is not { Length: > 0 } leaders ? [] :
        [
            .. group.Voters.Where(voter => voter != Self && Reports.ContainsKey(voter) && CanCommit(group, voter, static _ => true)
                && !CanCommit(group, voter, hasSpace) && !leaders.Any(leader => Reaches(voter, leader) && Reaches(leader, voter))),
        ];

    /// <summary>Returns whether a majority of a group waits for the messages of a slow leader, and can do without it.</summary>
    public bool CanReplaceSlowLeader(ReplicaMembers group, ulong leader, TimeSpan diskLatencyMax) =>
        Reports.GetValueOrDefault(leader) is { IsSlowLeader: true } && Reports[Self].IsCongested
        && FindLeaders(group, (member, report) => member != leader && report.IsCongested && report.DiskLatency < diskLatencyMax).Length > 0;

    /// <summary>
    /// Returns the members that may receive the data of slow senders faster than this one. A single sender is none of them, because its
    /// own link may be the slow one.
    /// </summary>
    public ulong[] FindFasterReceivers(ReplicaMembers group, ulong[] senders, TimeSpan diskLatencyMax)
    {
        var running = Array.FindAll(senders, Reports.ContainsKey);
        var leaders = running.Length == 0 ? [] : Array.FindAll(
            FindLeaders(group, (_, report) => report.DiskLatency < diskLatencyMax),
            leader => leader != Self && !Reports[leader].HasSlowSenders && IsFitToLead(group, leader));
        return running.Length == 1 || leaders.Except(running).Any() ? [.. leaders.Except(running)] : leaders;
    }

    /// <summary>Returns the most of some members that one of them reaches. A link counts as working unless a report lacks it.</summary>
    public ulong[] FindMostConnected(IReadOnlyList<ulong> members)
    {
        return members.Select(leader => members.Where(member => Hears(leader, member) && Hears(member, leader)).ToArray())
            .MaxBy(static reached => reached.Length) ?? [];

        bool Hears(ulong member, ulong other) => !Reports.ContainsKey(member) || !Reports.ContainsKey(other) || Reaches(member, other);
    }

    /// <summary>Returns whether the others continue without a member, and its disk is still slow.</summary>
    public bool HasStalledDisk(ulong member) =>
        Reports.GetValueOrDefault(member) is { WasBypassed: true, DiskLatency.TotalSeconds: >= 1 };

    /// <summary>Returns whether a group has a majority on the side of partition 0's leader.</summary>
    public bool CanDoWithoutDetached(ReplicaMembers group) =>
        FindLeaders(group, (member, report) => report.HasLeader && !HasStalledDisk(member)).Length > 0;

    /// <summary>Returns false if a member is known to be a worse leader for a group than this one.</summary>
    public bool IsFitToLead(ReplicaMembers group, ulong leader) =>
        !Reports.TryGetValue(leader, out var report)
        || (!report.WasBypassed && (report.HasLeader || !Reports[Self].HasLeader)
            && MembersOf(group).All(member => Reaches(leader, member) || !Reaches(Self, member)));

    private static IEnumerable<ulong> MembersOf(ReplicaMembers group) => group.Voters.Concat(group.Learners);

    /// <summary>Returns the healthy voters with data that reach a healthy majority.</summary>
    private ulong[] FindLeaders(ReplicaMembers group, Func<ulong, HealthReport, bool> isHealthy)
    {
        return
        [
            .. group.Voters.Except(group.Witnesses).Where(
                leader => IsHealthy(leader) && HasMajority(leader, group.Voters) && HasMajority(leader, group.OutgoingVoters)),
        ];

        bool IsHealthy(ulong member) => Reports.TryGetValue(member, out var report) && isHealthy(member, report);

        bool HasMajority(ulong leader, IReadOnlyList<ulong> voters) =>
            voters.Count == 0 || voters.Count(voter => IsHealthy(voter) && Reaches(leader, voter)) > voters.Count / 2;
    }

    private ulong[] FindCommitters(ReplicaMembers group, Func<ulong, bool> hasSpace)
    {
        return [.. group.Voters.Except(group.Witnesses).Where(
            leader => Reports.ContainsKey(leader) && CanStore(leader) && CanCommit(group, leader, CanStore))];

        bool CanStore(ulong member) => hasSpace(member) && !HasStalledDisk(member);
    }

    private bool CanCommit(ReplicaMembers group, ulong leader, Func<ulong, bool> canStore)
    {
        return HasMajority(group.Voters) && HasMajority(group.OutgoingVoters);

        bool HasMajority(IReadOnlyList<ulong> voters) =>
            voters.Count == 0 || voters.Count(voter => Reaches(leader, voter) && canStore(voter)) > voters.Count / 2;
    }

    private bool Reaches(ulong from, ulong to) => from == to || Reports[from].Peers.Contains(to);
}
