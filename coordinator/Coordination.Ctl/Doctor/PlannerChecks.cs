namespace Coordination.Ctl.Doctor;

/// <summary>Shows why members have moved the leadership, and why membership changes wait.</summary>
internal static class PlannerChecks
{
    /// <summary>A transfer is no finding, because its cause may have ended. Other checks report the causes that last.</summary>
    public static IEnumerable<string> Describe(Examination cluster) =>
        from member in cluster.Responding
        from yielded in member.Now["coordination_leadership_yielded"]
        select $"{member.Name} has just handed over a leadership. Its reason: it {yielded["reason"]}.";

    /// <summary>Leaves a member that has never started to <see cref="MemberChecks"/>.</summary>
    public static IEnumerable<Finding> Run(Examination cluster) =>
        from member in cluster.Responding
        from waiting in member.Now["coordination_partition_change_waiting"]
        group waiting["partition"] by (Name: cluster.NameOf(waiting["member"]), Reason: waiting["reason"]) into partitions
        where !cluster.Members.Any(one => one.Name == partitions.Key.Name && one.Member is { Name: "" })
        select Finding.Warning(
            Problem.MemberChangeWaits, partitions.Key.Name,
            $"A membership change waits in partition {string.Join(", ", partitions)}, because {partitions.Key.Name} "
            + $"{partitions.Key.Reason}.",
            "The change continues by itself when that member is ready. Check its log, disk and network.") with
        {
            Page = "operations/members.md",
        };
}
