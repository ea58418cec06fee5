namespace Coordination.Ctl.Doctor;

/// <summary>Finds members that ignore failed health checks because they suspect their own network.</summary>
internal static class RegistryChecks
{
    public static IEnumerable<Finding> Run(Examination cluster) =>
        from member in cluster.Responding
        where member.Now.Find("coordination_checks_in_doubt") > 0
        select ClusterRules.ChecksAreInDoubt(member.Name) with
        {
            Commands = ["coordctl services SERVICE"],
            Page = "guides/health-checks.md",
        };
}
