using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;
using Grpc.Core;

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
        var registry = leader is null ? null : await CountServicesAsync(invocation.Connection);
        invocation.Output.Write(new Reply(Write)
        {
            Json = GoJson.Object(
                ("health", health), ("members", cluster.Members.Count), ("responding", cluster.Responding.Count()), ("leader", leader),
                ("services", registry?.Services), ("instances", registry?.Instances), ("healthy_instances", registry?.Healthy),
                ("problems", findings.Select(static finding => finding.Summary))),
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

            foreach (var finding in findings)
            {
                output.Line($"Problem   {Terminal.Printable(finding.Summary)}");
            }
        }
    }

    private static async Task<(int Services, long Instances, long Healthy)?> CountServicesAsync(Connection connection)
    {
        try
        {
            var response = await connection.CallAsync(
                static (server, call) => new Services.ServicesClient(server.Calls).ListNamesAsync(new() { Health = true }, call));
            var instances = response.Services.Sum(static service => service.Instances);
            return (response.Services.Count, instances, instances - response.Services.Sum(static service => service.Unhealthy));
        }
        catch (RpcException)
        {
            // etcd has no such call, and the user may lack permission. The rest of the status is still valid.
            return null;
        }
    }
}
