using Coordination.Protocol.V1;

namespace Coordination.Ctl.Doctor;

/// <summary>Says what the loss of each zone would stop.</summary>
internal static class ZoneChecks
{
    /// <summary>Returns the lines about the zones that need no action. The others are findings.</summary>
    public static IEnumerable<string> Describe(Examination cluster)
    {
        var losses = FindLosses(cluster);
        string[] unplaced = [.. cluster.Members.Where(static member => member.Member is { Zone: "" }).Select(static member => member.Name)];
        return
        [
            .. losses.Where(static loss => loss.Advice is null).Select(static loss => loss.Summary),
            .. losses.Count > 0 && unplaced.Length > 0
                ? [$"Members without --zone are assumed to be in other places: {string.Join(", ", unplaced)}."]
                : Array.Empty<string>(),
            .. losses.Count > 0 && cluster.Partitions.Count == 0
                ? ["The partitions could not be listed, so the effect of a zone's loss on them is unknown."]
                : Array.Empty<string>(),
        ];
    }

    public static IEnumerable<Finding> Run(Examination cluster) => ClusterRules.OfZones(FindLosses(cluster));

    private static IReadOnlyList<ZoneLoss> FindLosses(Examination cluster)
    {
        var listed = cluster.Members.Where(static server => server.Member is not null).ToList();
        var voters = cluster.Partitions.ToDictionary(static partition => partition.Id, VotersOf);

        // The list of members also has the role of a member that is down, which the replicas of partition 0 do not.
        voters[0] = [.. from server in listed where server.IsVoter select server.Member!.ID];
        return ZoneLosses.Find(
            [
                .. listed.Select(server => new ZoneMember(
                    server.Member!.ID, server.Name, server.Member.Zone, server.Member.IsWitness, MemberChecks.Runs(server, cluster))),
            ],
            voters);
    }

    private static ulong[] VotersOf(Partition partition) =>
    [
        .. partition.Replicas.Where(static replica => replica.Role != Role.Learner).Select(static replica => replica.MemberId),
        .. partition.WitnessId == 0 ? Array.Empty<ulong>() : [partition.WitnessId],
    ];
}
