using System.Text.RegularExpressions;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>The procedures of <c>docs/operations/members.md</c>, of the runbook for a lost majority, and those for certificates.</summary>
internal static partial class MemberProcedures
{
    /// <summary>Twice the time in which the proxy and the clients promise to read changed files.</summary>
    private static readonly TimeSpan FilesAreRead = TimeSpan.FromSeconds(4);

    public static async Task Replace(TestSite site)
    {
        var machine = site.AnyMachine();
        var other = site.Machines.First(other => other != machine);
        var id = $"{(await site.Cluster.FindMember(machine, other))!.ID:x}";
        await machine.Lose();
        await site.Operator.DoctorFinds("MemberIsDown");
        if (site.Certificates.IsBuiltIn)
        {
            Assert.Contains("coordctl token create", (await site.Operator.Try("doctor")).Output, StringComparison.Ordinal);
            await JoinProcedures.Join(site, [machine]);
            return;
        }

        await site.Operator.RunUntil(async () => !await site.Cluster.HasMember(other, machine), "member", "remove", id);
        await Add(site, machine, other);
    }

    /// <summary>Continues with a member that has missed writes and holders of locks.</summary>
    public static async Task LoseMajority(TestSite site)
    {
        var survivor = site.AnyMachine();
        var lost = site.Machines.FindAll(machine => machine != survivor);
        var known = DateTime.UtcNow;
        await site.Cluster.Serves(survivor);
        await survivor.Process.Kill();
        await site.Workload.Continues();
        await Task.WhenAll(lost.Select(static machine => machine.Lose()));

        var advice = await site.Operator.Try("doctor", survivor.DataFolder);
        string[] flags = [.. ForceFlags().Match(advice.Output).Value.Split(' ')];
        Assert.True(flags[0].Length > 0, $"The doctor does not say how to continue: {advice.Output}{advice.Errors}");
        site.Workload.MayLose(known);
        survivor.Start(flags);
        await site.Cluster.Serves(survivor);
        await site.Operator.DoctorFinds("ForceNewClusterIsSet");
        await survivor.Process.Stop();
        survivor.Start();
        if (site.Certificates.IsBuiltIn)
        {
            await JoinProcedures.Join(site, lost);
            return;
        }

        foreach (var machine in lost)
        {
            await Add(site, machine, survivor);
        }
    }

    /// <summary>Installs the other build on one member after the other.</summary>
    public static async Task Upgrade(TestSite site)
    {
        var program = site.Machines[0].Program == Build.Named.Server ? Build.Ordinary.Server : Build.Named.Server;
        foreach (var machine in site.Machines)
        {
            await machine.Process.Stop();
            machine.Program = program;
            machine.Start();
            await site.Cluster.IsWhole();
            await site.Workload.Continues();
        }
    }

    /// <summary>Restarts one member after the other with a zone of its own.</summary>
    public static async Task AddZones(TestSite site)
    {
        foreach (var machine in site.Machines)
        {
            await machine.Process.Stop();
            machine.Zone = $"zone-{machine.Name}";
            machine.Start();
            await site.Cluster.IsWhole();
            await site.Workload.Continues();
        }

        await Wait.While(async () => (await site.Operator.Try("doctor", "--observe=100ms")).Output is var report
            && site.Machines.TrueForAll(machine =>
                report.Contains($"zone {machine.Zone} ({machine.Name}) would stop nothing", StringComparison.Ordinal))
                ? null
                : $"the doctor does not describe all zones: {report}");
    }

    public static async Task RenewCertificates(TestSite site)
    {
        site.Certificates.IssueMember(site.AnyMachine().Name, TimeSpan.FromDays(2));
        await site.Operator.DoctorFinds("CoordinatorCertificateExpires");
        site.Certificates.Renew();
    }

    public static async Task ChangeAuthority(TestSite site)
    {
        await site.Certificates.ChangeAuthority(static () => Wait.Lasting(FilesAreRead));

        // coordctl reads its files only once. The members are restarted, so that all other connections are new, too.
        await site.Backups.Worker.Stop();
        site.Backups.StartWorker();
        await site.Workload.StartMixedClients();
        foreach (var machine in site.Machines)
        {
            await machine.Process.Stop();
            machine.Start();
            await site.Cluster.IsWhole();
        }
    }

    private static async Task Add(TestSite site, Machine machine, Machine running)
    {
        await site.Operator.RunUntil(
            () => site.Cluster.HasMember(running, machine), "member", "add", machine.Name, $"--peer-urls={machine.PeerUrl}");
        List<string> members = [];
        foreach (var member in site.Machines)
        {
            if (await site.Cluster.HasMember(running, member))
            {
                members.Add($"{member.Name}={member.PeerUrl}");
            }
        }

        machine.ClusterFlags = [$"--initial-cluster={string.Join(',', members)}", "--initial-cluster-state=existing"];
        machine.Start();
        await site.Cluster.Serves(machine);
    }

    [GeneratedRegex("--force-new-cluster( --raise-revisions)?", RegexOptions.RightToLeft)]
    private static partial Regex ForceFlags();
}
