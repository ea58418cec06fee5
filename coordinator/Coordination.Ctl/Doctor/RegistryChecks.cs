namespace Coordination.Ctl.Doctor;

/// <summary>Finds members that may not use the registry, or ignore failed health checks because they suspect their network.</summary>
internal static class RegistryChecks
{
    public static IEnumerable<Finding> Run(Examination cluster) => FindRefused(cluster).Concat(FindDoubting(cluster));

    private static IEnumerable<Finding> FindRefused(Examination cluster) =>
        from member in cluster.Responding
        where member.Now.Find("coordination_registry_refused") > 0
        select Finding.Critical(
            Problem.RegistryIsRefused, member.Name,
            $"The member {member.Name} may not use the registry, so its DNS, lists, health checks or Consul's API fail.",
            "Start it with a --registry-user who may read services/, and for health checks also write it and services-checks/. "
            + "With the built-in CA and without that flag, a restart creates the user and role coordination:registry if missing.") with
        {
            Page = "reference/discovery.md",
        };

    private static IEnumerable<Finding> FindDoubting(Examination cluster) =>
        from member in cluster.Responding
        where member.Now.Find("coordination_checks_in_doubt") > 0
        select ClusterRules.ChecksAreInDoubt(member.Name) with
        {
            Commands = ["coordctl services SERVICE"],
            Page = "guides/health-checks.md",
        };
}
