using System.Diagnostics;
using Coordination.Site.Tests.Applications;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>Faults after which nothing may be lost. The doctor must report those that need a person.</summary>
internal static class Faults
{
    /// <summary>Less than one timeout of the system's resolver.</summary>
    private static readonly TimeSpan WriteMax = TimeSpan.FromSeconds(4.5);

    public static async Task Kill(TestSite site, Machine machine)
    {
        await machine.Process.Kill();
        await site.Operator.DoctorFinds("MemberIsDown");
        await site.Workload.Continues();
        machine.Start();
    }

    public static async Task KillAll(TestSite site)
    {
        await Task.WhenAll(site.Machines.Select(static machine => machine.Process.Kill()));
        await site.Operator.DoctorFinds("CoordinatorsAreDown");
        site.Machines.ForEach(static machine => machine.Start());
    }

    public static async Task Freeze(TestSite site, Machine machine)
    {
        machine.Process.Send(Signal.Stop);
        await site.Operator.DoctorFinds("MemberIsDown", "NotExamined");
        await site.Workload.Continues();
        machine.Process.Send(Signal.Continue);
    }

    /// <summary>Pauses all members for longer than the leases last.</summary>
    public static async Task FreezeAll(TestSite site)
    {
        site.Machines.ForEach(static machine => machine.Process.Send(Signal.Stop));
        await Task.WhenAll(site.Operator.DoctorFinds("CoordinatorsAreDown"), Wait.Lasting(Workload.TimeToLive * 1.2));
        site.Machines.ForEach(static machine => machine.Process.Send(Signal.Continue));
    }

    public static async Task FillDisks(TestSite site, IReadOnlyList<Machine> machines)
    {
        await Task.WhenAll(machines.Select(static machine => machine.FillDisk()));
        await site.Operator.DoctorFinds("CoordinatorDiskIsFull");
        if (machines.Count == 1)
        {
            await site.Workload.Continues();
        }

        await Task.WhenAll(machines.Select(static machine => machine.EnlargeDisk()));
    }

    /// <summary>The cluster and all registrations are healthy, but users' requests and a job fail.</summary>
    public static Task FailApplication(TestSite site) => site.Workload.FailCheckoutDuring(async () =>
    {
        await site.Operator.DoctorFinds("ProxyRequestsFail");
        await site.Operator.DoctorFinds("JobFails");
        await Task.WhenAll(
            site.Operator.DoctorAndOverviewSay("The last one got status 500 from instance a."),
            site.Operator.DoctorAndOverviewSay("The database is down."));
        await Wait.While(async () => await site.Operator.FindAlerts() is ["coordination_jobs_failing"] ? null : "the job causes no alert");
    });

    /// <summary>Writes until the members' health checks have sent many queries in vain.</summary>
    public static async Task SilenceResolver(TestSite site)
    {
        var end = site.Resolver.Unanswered + 100;
        site.Resolver.IsSilent = true;
        await Wait.While(async () =>
        {
            var time = Stopwatch.StartNew();
            await site.Workload.Root.KeyValues.PutAsync("data/probe", "");
            Assert.True(time.Elapsed < WriteMax, $"A write took {time.Elapsed.TotalSeconds:F1} s.");
            return site.Resolver.Unanswered < end ? "the members send too few queries" : null;
        });
        site.Resolver.IsSilent = false;
    }
}
