namespace Coordination.Ctl.Doctor;

/// <summary>Finds members that ignore failed health checks because they suspect their own network.</summary>
internal static class RegistryChecks
{
    public static IEnumerable<Finding> Run(Examination cluster) =>
        from member in cluster.Responding
        where member.Now.Find("coordination_checks_in_doubt") > 0
        let finding = Finding.Critical(
            Problem.ChecksAreInDoubt, member.Name,
            $"Most instances do not reply to the health checks of {member.Name}. It suspects its own network, so they still get requests.",
            "Repair the network of the member. If the instances are really down, drain or deregister them.")
        select finding with { Commands = ["coordctl services SERVICE"], Page = "health-checks.md" };
}
