using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>The procedures of <c>docs/operations/five-commands.md</c> and <c>built-in-ca.md</c>.</summary>
internal static class JoinProcedures
{
    /// <summary>Creates the cluster and its administrator, and lets the other machines join.</summary>
    public static async Task Create(TestSite site)
    {
        var first = site.Machines[0];
        first.ClusterFlags = ["--init"];
        first.Start();
        await Wait.While(() => first.Process.Log.Contains("ready to serve", StringComparison.Ordinal) ? null : first.Process.Log);
        SaveAuthority(site, first);
        string[] root = [$"--endpoints={(await ReadAsync(first, "root-endpoints")).Trim()}", .. Operator.Timeouts];
        await RunAsRoot("user", "add", $"{Accounts.Administrator}:{Accounts.Password}");
        await RunAsRoot("user", "grant-role", Accounts.Administrator, "root");
        await Join(site, site.Machines[1..]);

        Task RunAsRoot(params string[] arguments) => ProgramRun.Expect(
            Operator.Program.Executable, [.. root, .. arguments], TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    /// <summary>Starts machines without data at the same time.</summary>
    public static async Task Join(TestSite site, List<Machine> machines)
    {
        var token = "";
        await Wait.While(async () =>
        {
            var run = await site.Operator.Try("token", "create");
            token = run.Output.Trim();
            return run.ExitCode == 0 ? null : run.Errors;
        });
        foreach (var machine in machines)
        {
            machine.ClusterFlags = [$"--join={token}"];
            machine.Start();
        }
    }

    /// <summary>Restores one member with the saved CA, so that the running clients trust it. The other machines join it.</summary>
    /// <remarks>The machines are new: their disks are empty, and they have other peer addresses, unless relays hold those.</remarks>
    public static async Task Restore(TestSite site, List<Machine> machines, string[] command, Action beforeStart)
    {
        if (!site.HasRelays)
        {
            machines.ForEach(static machine => machine.Ports = machine.Ports with { Peer = ReservedPorts.Next() });
        }

        var first = machines[0];
        first.ClusterFlags = [$"--initial-cluster={first.Name}={first.PeerUrl}"];
        await site.Operator.Run([.. command, .. first.Identity]);

        // Snapshots and the backups of 0.3.0 have no CA, and a rotation can be newer than the last backup.
        Directory.CreateDirectory(first.TrustFolder);
        File.Copy(SavedAuthority(site), $"{first.TrustFolder}/authority", overwrite: true);
        beforeStart();
        first.ClusterFlags = ["--init"];
        first.Start();
        await Join(site, machines[1..]);
    }

    public static Task AwaitRenewals(TestSite site) =>
        site.Workload.KeepsLocksDuring(() => Task.WhenAll(site.Machines.Select(AwaitRenewal)));

    /// <summary>Rotates the CA. The members are then restarted, so that all connections are new.</summary>
    public static async Task Rotate(TestSite site)
    {
        await site.Workload.KeepsLocksDuring(() => site.Operator.Run("ca", "rotate"));
        foreach (var machine in site.Machines)
        {
            await machine.Process.Stop();
            machine.Start();
            await site.Cluster.IsWhole();
        }

        SaveAuthority(site, site.Machines[0]);
    }

    private static async Task AwaitRenewal(Machine machine)
    {
        var before = await ReadAsync(machine, "member.pem");
        await Wait.While(async () => await ReadAsync(machine, "member.pem") == before ? $"{machine.Name} keeps its certificate" : null);
    }

    private static Task<string> ReadAsync(Machine machine, string file) => File.ReadAllTextAsync(Path.Combine(machine.TrustFolder, file));

    private static string SavedAuthority(TestSite site) => Path.Combine(site.Folder.FullName, "authority");

    private static void SaveAuthority(TestSite site, Machine machine)
    {
        File.Copy($"{machine.TrustFolder}/authority", SavedAuthority(site), overwrite: true);
        site.Certificates.Trust(File.ReadAllText($"{machine.TrustFolder}/ca.pem"));
    }
}
