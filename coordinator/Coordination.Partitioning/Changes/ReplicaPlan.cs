using Coordination.Partitioning.Maps;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Changes;

/// <summary>A replica that moves to another member, or that is added or removed.</summary>
/// <param name="Partition">The id of the partition.</param>
/// <param name="From">The member that has it; null for an additional replica.</param>
/// <param name="To">The member that gets it; null if the replica is removed.</param>
internal sealed record ReplicaMove(uint Partition, ulong? From, ulong? To)
{
    /// <summary>Gets a value that indicates whether the members are witnesses, which vote and have no data.</summary>
    public bool IsOfWitness { get; init; }

    /// <summary>Gets a value that indicates whether the move only spreads the partition better over the zones.</summary>
    public bool IsForZones { get; init; }

    /// <summary>Returns the partition's entry with the move.</summary>
    public PartitionEntry ApplyTo(PartitionEntry entry) => IsOfWitness ? entry.WithWitness(To) : (From, To) switch
    {
        ({ } from, { } to) => entry.WithReplica(from, to),
        ({ } from, null) => entry.WithRemoved(from),
        (null, { } to) => entry.WithAdded(to),
        _ => entry,
    };
}

/// <summary>
/// Decides which replicas are to move. The same map and the same news of members give the same decisions. Partition 0 does not count: it
/// has a replica on every member.
/// </summary>
internal static class ReplicaPlan
{
    /// <summary>How many partitions may have changing groups at a time: copies take disk and network from everybody's work.</summary>
    public const int ChangesMax = 4;

    /// <summary>The number of replicas of a partition for which none was asked for, if there are enough members.</summary>
    public const int UsualCount = 3;

    /// <summary>Returns whether a partition also needs the vote of a witness, which lets half of its replicas form a majority.</summary>
    public static bool NeedsWitness(int replicaCount) => replicaCount is 2 or 4;

    /// <summary>
    /// Plans the next moves. Replicas on lost and removed members move first, partitions with too few replicas get more, and replicas are
    /// spread over the zones. When nothing else is in progress, replicas are balanced, one at a time, until the members differ by no more
    /// than one, as far as the zones allow that.
    /// </summary>
    public static IReadOnlyList<ReplicaMove> Decide(PartitionMap map, MemberStates members)
    {
        PartitionEntry[] placed = [.. map.All.Where(static entry => entry.Id != 0)];
        var load = members.All.ToDictionary(static member => member, member => placed.Count(entry => entry.Replicas.Contains(member)));
        var twoZoneCount = members.Zones.FindTwoZoneCount(members.All, members.Witness);
        var room = ChangesMax - placed.Count(static entry => entry.IsChanging);
        List<ReplicaMove> moves =
        [
            .. placed.Where(static entry => entry is { Stage: PartitionStage.Serving, IsChanging: true })
                .Select(entry => FindCorrection(entry, load, members)).OfType<ReplicaMove>(),
        ];
        moves.ForEach(move => Count(load, move));
        foreach (var entry in placed.Where(CanChange))
        {
            if (moves.Count < room
                && (FindNeeded(entry, load, members, twoZoneCount) ?? FindWitness(entry, members)
                    ?? FindSpreading(entry, load, members, twoZoneCount)) is { } move)
            {
                moves.Add(move);
                Count(load, move);
            }
        }

        var isCalm = moves.Count == 0 && members.AreCalm
            && placed.All(static entry => entry is { Stage: PartitionStage.Serving, IsChanging: false });
        return isCalm && EvenOut(placed, load, members) is { } balancing ? [balancing] : moves;
    }

    /// <summary>
    /// Returns the move that lets a change of a group end if a member was lost that is to get a replica, or null. The replica stays where
    /// it was, if possible.
    /// </summary>
    private static ReplicaMove? FindCorrection(PartitionEntry entry, Dictionary<ulong, int> load, MemberStates members)
    {
        var lost = entry.Replicas.FirstOrDefault(
            member => members.Lost.Contains(member) || !(load.ContainsKey(member) || members.Draining.Contains(member)));
        var previous = (entry.Leaving ?? []).FirstOrDefault(member => load.ContainsKey(member) && members.Present.Contains(member));
        var substitute = previous != 0 ? previous : FindRoom(entry, lost, load, members.Present, members);
        return lost != 0 && (substitute is not null || entry.Replicas.Count > 1) ? new ReplicaMove(entry.Id, lost, substitute) : null;
    }

    /// <summary>Returns the move that a partition needs to keep its data safe, or null.</summary>
    private static ReplicaMove? FindNeeded(PartitionEntry entry, Dictionary<ulong, int> load, MemberStates members, int? twoZoneCount)
    {
        // Removed members come first. While they count for the majority, it may need the draining ones.
        var lost = entry.Replicas.Where(member => members.Lost.Contains(member) || !load.ContainsKey(member))
            .OrderBy(members.Draining.Contains).FirstOrDefault();
        var room = FindRoom(entry, lost, load, members.Present, members);
        if (lost != 0)
        {
            // A replica of a removed member still counts for the majority, so it is removed even without a substitute.
            return room is not null || CanShrink(entry, lost, load, members) ? new ReplicaMove(entry.Id, lost, room) : null;
        }

        return room is not null && entry.Replicas.Count < (entry.ReplicaCount ?? twoZoneCount ?? members.ReplicaCount)
            ? new ReplicaMove(entry.Id, null, room)
            : null;
    }

    /// <summary>Returns the move that gives a partition the witness that it needs, or removes one that it does not need; or null.</summary>
    private static ReplicaMove? FindWitness(PartitionEntry entry, MemberStates members)
    {
        var wanted = NeedsWitness(entry.Replicas.Count) ? members.Witness : null;
        if (entry.Witness is { } current)
        {
            return current == wanted ? null : new ReplicaMove(entry.Id, current, null) { IsOfWitness = true };
        }

        return wanted is { } witness && members.Present.Contains(witness) && !entry.HasLeft(witness)
            ? new ReplicaMove(entry.Id, null, witness) { IsOfWitness = true }
            : null;
    }

    /// <summary>
    /// Returns a move to a better zone, or null. In two zones with a witness, it can also remove a replica that only one zone has room for.
    /// </summary>
    private static ReplicaMove? FindSpreading(PartitionEntry entry, Dictionary<ulong, int> load, MemberStates members, int? twoZoneCount)
    {
        if (!entry.Replicas.All(member => members.Steady.Contains(member) && load.ContainsKey(member)))
        {
            return null;
        }

        var zones = members.Zones;
        var worst = entry.Replicas.OrderByDescending(member => zones.Rank(member, entry.Replicas))
            .ThenBy(member => member == entry.Replicas[0]).ThenByDescending(member => load[member]).First();
        if (entry.ReplicaCount is null && entry.Replicas.Count > twoZoneCount && members.AreCalm)
        {
            return new ReplicaMove(entry.Id, worst, null) { IsForZones = true };
        }

        return FindRoom(entry, worst, load, members.Steady, members) is { } better && CompareZones(entry, worst, better, zones) < 0
            ? new ReplicaMove(entry.Id, worst, better) { IsForZones = true }
            : null;
    }

    /// <summary>Returns a negative number if a move spreads a partition better over the zones, and a positive one if worse.</summary>
    private static int CompareZones(PartitionEntry entry, ulong from, ulong to, MemberZones zones) =>
        zones.Rank(to, entry.Replicas.Where(member => member != from)) - zones.Rank(from, entry.Replicas);

    /// <summary>
    /// Returns whether a replica can be removed without a substitute. The replica of a draining member still votes, so a majority of the
    /// remaining members must be connected first.
    /// </summary>
    private static bool CanShrink(PartitionEntry entry, ulong removed, Dictionary<ulong, int> load, MemberStates members) =>
        !load.ContainsKey(removed) && entry.Replicas.Count > 1
        && (!members.Draining.Contains(removed)
            || Majority.Exists<ulong>([.. entry.Replicas.Except([removed])], members.Present.Contains));

    private static void Count(Dictionary<ulong, int> load, ReplicaMove move)
    {
        if (move.IsOfWitness)
        {
            return;
        }

        if (move.From is { } from && load.TryGetValue(from, out var replicas))
        {
            load[from] = replicas - 1;
        }

        if (move.To is { } to)
        {
            load[to]++;
        }
    }

    private static bool CanChange(PartitionEntry entry) => entry is { Stage: PartitionStage.Serving, IsChanging: false };

    private static ReplicaMove? EvenOut(PartitionEntry[] placed, Dictionary<ulong, int> load, MemberStates members)
    {
        foreach (var (fullest, replicas) in load.OrderByDescending(static member => member.Value).ThenBy(static member => member.Key))
        {
            // Replicas that another member leads come first: clients do not notice their move.
            foreach (var entry in placed.Where(entry => entry.Replicas.Contains(fullest)).OrderBy(entry => entry.Replicas[0] == fullest))
            {
                if (FindRoom(entry, fullest, load, members.Present, members) is { } emptier && replicas - load[emptier] > 1
                    && CompareZones(entry, fullest, emptier, members.Zones) <= 0)
                {
                    return new ReplicaMove(entry.Id, fullest, emptier);
                }
            }
        }

        return null;
    }

    /// <summary>Returns the member for a new replica: the one with the fewest in the best zone. Null if none can get it.</summary>
    /// <param name="entry">The partition.</param>
    /// <param name="replaced">The member that gives its replica away; 0 for none.</param>
    /// <param name="load">The number of replicas of each member.</param>
    /// <param name="present">The members to choose from.</param>
    /// <param name="members">The zones of the members, and those without room.</param>
    private static ulong? FindRoom(
        PartitionEntry entry, ulong replaced, Dictionary<ulong, int> load, IReadOnlySet<ulong> present, MemberStates members) => load
        .Where(member => present.Contains(member.Key) && !entry.IsHeldBy(member.Key) && !entry.HasLeft(member.Key))
        .Where(member => !members.Unfit.Contains((entry.Id, member.Key)))
        .OrderBy(member => members.Zones.Rank(member.Key, entry.Replicas.Where(other => other != replaced)))
        .ThenBy(static member => member.Value).ThenBy(static member => member.Key)
        .Select(static member => (ulong?)member.Key)
        .FirstOrDefault();
}
