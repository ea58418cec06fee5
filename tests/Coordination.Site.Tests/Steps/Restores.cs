using Coordination.Client;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>The procedures of <c>docs/operations/backups.md</c>, and the restore of a snapshot.</summary>
internal static class Restores
{
    public static Task BackUpOnce(TestSite site) => site.Operator.Run("backup", "save", NewPath(site, "single-backup"));

    public static async Task Newest(TestSite site) => await FromBackup(site, await site.Backups.Saved());

    /// <summary>Restores any saved state twice. The second cluster must not repeat the tokens of the first.</summary>
    public static async Task EarlierTwice(TestSite site)
    {
        var times = site.Backups.Times;
        var time = times[site.Random.Next(times.Count)];
        await FromBackup(site, time);
        await site.Workload.Check();
        await FromBackup(site, time);
    }

    /// <summary>Restores two machines. The third boots later with its old directory, and must exit until it is restored too.</summary>
    public static async Task BesideOldMember(TestSite site)
    {
        var time = await site.Backups.Saved();
        string[] command = ["backup", "restore", .. site.Backups.At(time)];
        var old = site.AnyMachine();
        await Replace(site, site.Machines.FindAll(machine => machine != old), site.Backups.CompleteUntil(time), command);
        await site.Workload.Continues();

        var logged = old.Process.Log.Length;
        old.Start();
        if (site.Certificates.IsBuiltIn)
        {
            // The restored cluster has another id, so the old member only waits. The clients still have its address.
            await Wait.Lasting(Applications.Workload.TimeToLive);
            await site.Workload.Continues();
            await old.Lose();
            await JoinProcedures.Join(site, [old]);
            await Resume(site);
            return;
        }

        await Wait.While(() => old.Process.HasCrashed ? null : $"{old.Name} runs with its directory from before the restore");
        Assert.Contains("is from before a restore", old.Process.Log[logged..], StringComparison.Ordinal);

        await old.Lose();
        await site.Operator.Run([.. command, .. old.Identity]);
        old.Start();
        await Resume(site);
    }

    public static async Task Export(TestSite site)
    {
        var time = await site.Backups.Saved();
        var file = NewPath(site, "export");
        await site.Operator.Run(["backup", "export", .. site.Backups.At(time), file]);
        await FromSnapshot(site, file, site.Backups.CompleteUntil(time));
    }

    public static async Task Snapshot(TestSite site)
    {
        var time = DateTime.UtcNow;
        var file = NewPath(site, "snapshot");

        // A snapshot has the state of its member, which can lag.
        var machine = site.AnyMachine();
        await site.Cluster.Serves(machine);
        await site.Operator.Run("snapshot", "save", file, $"--endpoints={machine.ClientUrl}");
        await FromSnapshot(site, file, time);
    }

    public static async Task Prefix(TestSite site)
    {
        var keys = site.Workload.Root.KeyValues;
        var prefix = site.Random.Next(2) == 0 ? "config/settings/" : "services/config/settings/";
        await Wait.For(() => keys.DeleteRangeAsync(KeyRange.Prefix(prefix)));
        await Wait.For(() => keys.PutAsync($"{prefix}kept", "right"));
        var time = await site.Backups.Saved();
        await Wait.For(() => keys.PutAsync($"{prefix}kept", "wrong"));
        await Wait.For(() => keys.PutAsync($"{prefix}added", "wrong"));

        await site.Operator.Repeat(["backup", "restore-prefix", .. site.Backups.At(time), prefix, "--force"]);
        var restored = await Wait.For(() => keys.GetRangeAsync(KeyRange.Prefix(prefix)));
        Assert.Equal([$"{prefix}kept=right"], restored.KeyValues.Select(static one => $"{one.Key}={one.Value}"));
    }

    /// <summary>Runs a second cluster from the backups, and compares its keys.</summary>
    public static async Task Trial(TestSite site)
    {
        var time = await site.Backups.Saved();
        LoopbackPorts[] ports = [LoopbackPorts.Find(), LoopbackPorts.Find(), LoopbackPorts.Find()];
        var folder = NewPath(site, "trial");
        await using var trial = new Service(Path.GetFileName(folder), site.Folder);
        trial.Start(
            Operator.Program,
            [
                "backup", "start", .. site.Backups.At(time), $"--data-dir={folder}", $"--server={Build.Named.Server}",
                $"--client-ports={string.Join(',', ports.Select(static one => one.Client))}",
                $"--peer-ports={string.Join(',', ports.Select(static one => one.Peer))}",
            ]);
        await Wait.While(() => trial.HasCrashed || trial.Log.Contains("Ctrl-C", StringComparison.Ordinal) ? null : "no trial cluster");
        Assert.False(trial.HasCrashed, trial.Log);
        try
        {
            await using var client = new CoordinationClient(new CoordinationClientOptions
            {
                Endpoints = { ports[0].ClientUrl },
                UserName = "shop",
                Password = Accounts.Password,
            });
            foreach (var ledger in site.Workload.Ledgers)
            {
                var stored = await Wait.For(() => client.KeyValues.GetRangeAsync(KeyRange.Prefix(ledger.Prefix)));
                ledger.Compare(stored.KeyValues, site.Backups.CompleteUntil(time));
            }
        }
        finally
        {
            await trial.Stop();
        }

        Directory.Delete(folder, recursive: true);
    }

    private static Task FromBackup(TestSite site, DateTime time) =>
        Restore(site, site.Backups.CompleteUntil(time), ["backup", "restore", .. site.Backups.At(time)]);

    private static Task FromSnapshot(TestSite site, string file, DateTime time) =>
        Restore(site, time, ["snapshot", "restore", file, "--raise-revisions"]);

    private static async Task Restore(TestSite site, DateTime time, string[] command)
    {
        await Replace(site, site.Machines, time, command);
        await Resume(site);
    }

    /// <summary>Kills all members, and starts restored ones on some machines. The applications and the proxy keep running.</summary>
    private static async Task Replace(TestSite site, List<Machine> machines, DateTime time, string[] command)
    {
        // Locks get new holders that the restored cluster does not know.
        await site.Workload.Continues();
        var term = await site.Cluster.Term(machines[0]);
        await site.Backups.Worker.Stop();
        await Task.WhenAll(site.Machines.Select(machine => machines.Contains(machine) ? machine.Lose() : machine.Process.Kill()));
        if (site.Certificates.IsBuiltIn)
        {
            await JoinProcedures.Restore(site, machines, command, () => site.Workload.MayLose(time));
        }
        else
        {
            site.Cluster.Configure();
            foreach (var machine in machines)
            {
                await site.Operator.Run([.. command, .. machine.Identity]);
            }

            site.Workload.MayLose(time);
            machines.ForEach(static machine => machine.Start());
        }

        Assert.InRange(await site.Cluster.Term(machines[0]), term, ulong.MaxValue);
    }

    private static async Task Resume(TestSite site)
    {
        await site.Cluster.IsWhole();
        await site.CreatePartitions();
        await site.Operator.Repeat("app", "sync");
        if (site.Certificates.IsBuiltIn)
        {
            await site.Operator.Repeat(["backup", "save", .. site.Backups.Place, "--accept-cluster"]);
        }

        site.Backups.StartWorker();
    }

    private static string NewPath(TestSite site, string name) => Path.Combine(site.Folder.FullName, $"{name}-{DateTime.UtcNow:HHmmss.fff}");
}
