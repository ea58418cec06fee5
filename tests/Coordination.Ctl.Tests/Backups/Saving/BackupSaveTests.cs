using System.Globalization;
using System.Text;

namespace Coordination.Ctl.Tests.Backups.Saving;

public sealed class BackupSaveTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Backups_are_listed_measured_and_deleted_by_the_rules()
    {
        await using var site = await BackupSite.Start();
        await site.Put("coordination/backups", """{"backups":[null]}""");
        await site.Put("a", "1");
        await site.Client.KeyValues.CompactAsync((await site.Put("a", "2")).Revision, Cancelled);
        var foreign = Path.Combine(Directory.CreateDirectory(site.Place).FullName, "20200101.db");
        await File.WriteAllTextAsync(foreign, "not a backup", Cancelled);
        Assert.DoesNotContain(await site.ReadMetrics(), static line => line.Contains("age", StringComparison.Ordinal));
        var start = DateTime.UtcNow;

        await site.Run("save");
        var time = BackupSite.TimeIn(await site.Run("save", "--keep-last=1", "--keep-hourly=0", "--keep-daily=0"));

        foreach (var list in new[] { await site.Run("list"), await CtlProgram.Run(site.Cluster.Url, "backup", "list") })
        {
            var row = Assert.Single(list.TrimEnd().Split('\n')).Split('\t');
            Assert.Equal((time, "5", "2", "no", site.Place), (row[0], row[2], row[3], row[5], row[7]));
        }

        Assert.Equal(3, Directory.GetFiles(site.Place).Length);
        Assert.True(File.Exists(foreign));
        Assert.Empty(Directory.GetDirectories(site.PathOf("temporary")));
        var age = (await site.ReadMetrics()).Single(static line => line.Contains("_age_seconds ", StringComparison.Ordinal));
        Assert.InRange(double.Parse(age.Split(' ')[1], CultureInfo.InvariantCulture), 0, (DateTime.UtcNow - start).TotalSeconds);
    }

    [Fact]
    public async Task Encrypted_backup_of_a_cluster_with_users_needs_its_key()
    {
        await using var site = await BackupSite.Start();
        await site.Put("password", "top secret");
        await site.EnableUsers();
        var key = site.CreateKey("key");
        await site.Run("save", key, "--user=root:secret");

        Assert.All(
            Directory.GetFiles(site.Place), static file => Assert.DoesNotContain("top secret", File.ReadAllText(file, Encoding.Latin1)));
        Assert.Contains("is encrypted. Give its key", await site.Fail("export", site.PathOf("plain.db")));
        Assert.Matches("another key.*Give the key of that", await site.Fail("export", site.PathOf("plain.db"), site.CreateKey("other")));
        await using var restored = await site.Restore(key);
        Assert.Equal("password\ntop secret\n", await CtlProgram.Run(restored.Url, "--user=root:secret", "get", "password"));
        Assert.NotEqual(0, (await CtlProgram.Try(CtlProgram.Path, restored.Url, ["get", "password"])).ExitCode);
    }

    [Fact]
    public async Task Another_process_takes_over_and_survives_the_loss_of_a_member()
    {
        await using var site = await BackupSite.Start(size: 3);
        string[] schedule = ["--every=1h", "--changes-every=100ms"];
        await using var first = site.Begin("save", schedule);
        await first.Prints("was restored and compared");
        await using var second = site.Begin("save", schedule);
        await second.Prints("Waiting to become the worker");
        await site.Put("a", "1");
        await site.Saved("a");
        Assert.Single(Directory.GetFiles(site.Place, "*.json"));
        Assert.Contains("coordination_backup_interval_seconds 3600", await site.ReadMetrics());

        // The end of the lease is what the cluster notices of a killed process. Revoking it saves the wait.
        first.Send(Signal.Stop);
        var candidates = await site.Client.KeyValues.GetRangeAsync(Client.KeyRange.Prefix("elections/"), cancellationToken: Cancelled);
        await site.Client.Leases.RevokeAsync(candidates.KeyValues.MinBy(static key => key.CreateRevision)!.Lease, Cancelled);
        await second.Prints("was restored and compared");
        first.Send(Signal.Continue);
        await first.Prints("Waiting to become the worker");

        await site.Put("a", "2");
        await site.Cluster.Stop(0, Cancelled);

        // A write can fail while the leader changes.
        await CtlProgram.RunUntil("OK", site.Cluster.Urls[1], "put", "a", "3");
        await site.Saved("a");
        Assert.Equal((0, 0), (await first.Stop(), await second.Stop()));
    }

    [Fact]
    public async Task Worker_reports_failures_and_repeats_backups()
    {
        await using var site = await BackupSite.Start();
        await File.WriteAllTextAsync(site.Place, "a file instead of the folder", Cancelled);
        await using var worker = site.Begin("save", "--every=200ms");
        await worker.Prints("failed, and is retried");
        await worker.Prints("failed, and is retried");
        Assert.Contains("coordination_backup_failing 1", await site.ReadMetrics());

        File.Delete(site.Place);

        Assert.NotEqual(await worker.Prints("was restored and compared"), await worker.Prints("was restored and compared"));
        Assert.Contains("coordination_backup_failing 0", await site.ReadMetrics());
    }

    [Theory]
    [InlineData("<place> is missing", "save")]
    [InlineData("--keep-last must be between 1 and", "save", "unused", "--keep-last=0")]
    [InlineData("--every must be between 0s and 744h", "save", "unused", "--every=-1h")]
    [InlineData("--changes-every needs --every", "save", "unused", "--changes-every=1s")]
    [InlineData("use it without --every", "save", "unused", "--every=1h", "--accept-cluster")]
    [InlineData("does not exist; create one with", "save", "unused", "--encryption-key-file=")]
    [InlineData("is not a time with a zone", "restore", "unused", "--at=2026-01-31T12:00")]
    [InlineData("has no good backup", "restore", "unused")]
    [InlineData("a prefix that is not empty", "restore-prefix", "unused", "")]
    public async Task Wrong_argument_is_explained(string explanation, params string[] arguments)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, $"127.0.0.1:{ReservedPorts.Next()}", ["backup", .. arguments]);

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(explanation, run.Errors);
    }
}
