using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Doctor;

/// <summary>The command <c>status</c>. Its verdict comes from the checks of <c>doctor</c>.</summary>
internal static class StatusCommand
{
    public static readonly Command Command = new("status", "Shows the health, members, leader and services of a cluster", RunAsync)
    {
        IsAddition = true,
        ArgumentsMax = 0,
        Description = "The exit code is 1 if a problem is critical. 'coordctl doctor' observes for longer, and says what to do.",
    };

    private static readonly TimeSpan Observed = TimeSpan.FromMilliseconds(500);

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var cluster = await Examination.RunAsync(invocation.Connection, [], Observed);
        var findings = Diagnosis.Of(cluster).Findings;
        var isCritical = findings.Any(static finding => finding.IsCritical);
        var health = isCritical ? "critical" : findings.Count > 0 ? "warning" : "healthy";
        var leader = cluster.Responding.FirstOrDefault(static member => member.Now.Find("etcd_server_is_leader") > 0)?.Name;
        var all = cluster.Workload.Services;
        (int Services, long Instances, long Healthy)? registry = cluster.Workload.HasServices
            ? (all.Count, all.Sum(static service => service.Instances), all.Sum(static service => service.Instances - service.Unhealthy))
            : null;
        invocation.Output.Write(new Reply(Write)
        {
            Json = GoJson.Object(
                ("health", health), ("members", cluster.Members.Count), ("responding", cluster.Responding.Count()), ("leader", leader),
                ("services", registry?.Services), ("instances", registry?.Instances), ("healthy_instances", registry?.Healthy),
                ("versions", cluster.Members.Select(
                    static one => GoJson.Object(("name", one.Name), ("version", MemberVersions.Find(one))))),
                ("rollback_version", MemberVersions.FindRollbackTarget(cluster)),
                ("problems", findings.Select(static finding => finding.Summary)),
                ("causes", findings.Select(static finding => finding.Problem.ToString()).Distinct()),
                ("not_checked", cluster.Workload.NotChecked)),
        });
        return isCritical ? ExitCode.Error : ExitCode.Success;

        void Write(OutputBuffer output)
        {
            output.Line($"Health    {health}{(findings.Count > 0 ? "; 'coordctl doctor' says what to do" : "")}")
                .Line($"Members   {cluster.Responding.Count()} of {cluster.Members.Count} respond")
                .Line($"Leader    {Terminal.Printable(leader ?? "none")}");
            if (registry is var (services, instances, healthy))
            {
                output.Line($"Services  {services}, with {healthy} of {instances} instances healthy");
            }

            output.Line($"Version   {Terminal.Printable(MemberVersions.Describe(cluster))}");
            foreach (var finding in findings)
            {
                output.Line($"Problem   {Terminal.Printable(finding.Summary)}");
            }

            foreach (var note in MemberVersions.DescribeUpgrade(cluster).Concat(cluster.Workload.NotChecked))
            {
                output.Line($"Note      {Terminal.Printable(note)}");
            }
        }
    }
}
