namespace Coordination.Ctl.Doctor;

/// <summary>Describes the releases that the members run, and an upgrade that is not finalized. Neither is a problem.</summary>
internal static class MemberVersions
{
    /// <summary>Returns null for a member that does not respond, for etcd, and for the first releases.</summary>
    public static string? Find(ObservedServer member) => member.Now["coordination_version"].FirstOrDefault()?["version"];

    /// <summary>Returns the release to which members can be rolled back; null for none.</summary>
    public static string? FindRollbackTarget(Examination cluster)
    {
        // A member that is behind has not applied the finalization yet.
        var targets = cluster.Responding.SelectMany(static member => member.Now["coordination_rollback_version"])
            .Select(static sample => sample["version"]).ToList();
        return targets.Contains("none") ? null : targets.FirstOrDefault();
    }

    /// <summary>Returns each release with its members.</summary>
    public static string Describe(Examination cluster) => string.Join(
        "; ",
        from member in cluster.Members.OrderBy(static member => member.Name, StringComparer.Ordinal)
        group member.Name by Find(member) ?? "unknown" into names
        select $"{names.Key} ({string.Join(", ", names)})");

    /// <summary>Returns a note if an upgrade is not finalized.</summary>
    public static IEnumerable<string> DescribeUpgrade(Examination cluster) => FindRollbackTarget(cluster) is { } target
        ? [$"Members can be rolled back to {target}. Some new functions wait for 'coordctl upgrade finalize', which ends that."]
        : [];
}
