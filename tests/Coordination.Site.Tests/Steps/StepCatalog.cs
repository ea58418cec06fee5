using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>All steps by name. Each begins and ends with three members that run.</summary>
internal static class StepCatalog
{
    public static IReadOnlyDictionary<string, Func<TestSite, Task>> All { get; } = new SortedDictionary<string, Func<TestSite, Task>>(
        StringComparer.Ordinal)
    {
        ["kill-leader"] = static site =>
            History.Explains(site, leader => Faults.Kill(site, leader), site.HasRelays ? "expired" : "crashed"),
        ["kill-one"] = static site => Faults.Kill(site, site.AnyMachine()),
        ["kill-all"] = Faults.KillAll,
        ["freeze-leader"] = static site => History.Explains(site, leader => Faults.Freeze(site, leader), "expired"),
        ["freeze-one"] = static site => Faults.Freeze(site, site.AnyMachine()),
        ["freeze-all"] = Faults.FreezeAll,
        ["full-disk"] = static site => Faults.FillDisks(site, [site.AnyMachine()]),
        ["full-disks"] = static site => Faults.FillDisks(site, site.Machines),
        ["failing-application"] = Faults.FailApplication,
        ["silent-resolver"] = Faults.SilenceResolver,
        ["hung-disk-leader"] = static site => PartialFailures.HangDiskOfLeader(site, SyncDelay.Syncs),
        ["hung-disk-one"] = static site => PartialFailures.HangDisk(site, site.AnyMachine(), SyncDelay.Syncs),
        ["hung-network-disk"] = static site => PartialFailures.HangDiskOfLeader(site, SyncDelay.NetworkDiskCalls),
        ["slow-disks"] = PartialFailures.SlowDownDisks,
        ["cut-link"] = PartialFailures.CutLink,
        ["slow-links"] = PartialFailures.SlowDownLinks,
        ["crash-loop"] = PartialFailures.CrashLoop,
        ["greedy-client"] = PartialFailures.BeGreedy,
        ["backup"] = Restores.BackUpOnce,
        ["restore"] = Restores.Newest,
        ["restore-twice"] = Restores.EarlierTwice,
        ["restore-old-member"] = Restores.BesideOldMember,
        ["restore-export"] = Restores.Export,
        ["restore-snapshot"] = Restores.Snapshot,
        ["restore-prefix"] = Restores.Prefix,
        ["restore-trial"] = Restores.Trial,
        ["lost-majority"] = MemberProcedures.LoseMajority,
        ["replace-member"] = MemberProcedures.Replace,
        ["upgrade"] = MemberProcedures.Upgrade,
        ["add-zones"] = MemberProcedures.AddZones,
        ["new-certificates"] = static site =>
            site.Certificates.IsBuiltIn ? JoinProcedures.AwaitRenewals(site) : MemberProcedures.RenewCertificates(site),
        ["new-authority"] = static site =>
            site.Certificates.IsBuiltIn ? JoinProcedures.Rotate(site) : MemberProcedures.ChangeAuthority(site),
        ["adopt-applications"] = Adoption.Run,
        ["repair"] = PartitionProcedures.Repair,
        ["divide"] = PartitionProcedures.Divide,
        ["join"] = PartitionProcedures.Join,
        ["compact"] = PartitionProcedures.Compact,
    };

    public static bool NeedsRelays(string step) => step is "cut-link" or "slow-links";

    /// <summary>Returns the steps that a seed chooses.</summary>
    public static string[] Plan(int seed, int count) => new Random(seed).GetItems([.. All.Keys], count);
}
