namespace Coordination.Ctl.Tests.Backups.Places;

/// <summary>Uses the npm package s3rver, which is installed from the lock file in the folder <c>S3Server</c>.</summary>
public sealed class S3PlaceTests
{
    private const string Acquired = "\"acquired\":\"";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Encrypted_backups_and_changes_are_saved_restored_and_deleted()
    {
        var node = await DebianPackage.Require("nodejs", command: "node", Cancelled);
        var modules = await NodeModules.Install(Path.Combine(AppContext.BaseDirectory, "Backups", "Places", "S3Server"), Cancelled);
        await using var site = await BackupSite.Start();
        var port = ReservedPorts.Next();
        var stored = Directory.CreateDirectory(site.PathOf("s3")).FullName;
        await using var s3 = new RunningProgram(
            node, [$"{modules}/s3rver/bin/s3rver.js", "-d", stored, "-a", "127.0.0.1", "-p", $"{port}", "--configure-bucket", "backups"]);
        await s3.Prints("listening on");

        // With these settings, the SDK contacts nothing but this server.
        site.Variables.AddRange(
            "AWS_ACCESS_KEY_ID=S3RVER", "AWS_SECRET_ACCESS_KEY=S3RVER", "AWS_REGION=us-east-1", "AWS_EC2_METADATA_DISABLED=true",
            "AWS_PROFILE=", $"AWS_CONFIG_FILE={site.PathOf("none")}", $"AWS_SHARED_CREDENTIALS_FILE={site.PathOf("none")}");
        site.Flags.AddRange($"--s3-endpoint=http://127.0.0.1:{port}", site.CreateKey("key"));
        site.Place = "s3://missing/cluster";
        Assert.Contains("Cannot list s3://missing/cluster/: The specified bucket does not exist.", await site.Fail("save"));

        site.Place = "s3://backups/clusters/first one/";
        await site.Run("save");

        // From 16 MiB on, a file is uploaded in parts.
        for (var number = 0; number < 18; number++)
        {
            await site.Put($"large/{number}", new string((char)('a' + number), 1 << 20));
        }

        await using var worker = site.Begin(
            "save", "--every=1h", "--changes-every=100ms", "--keep-last=1", "--keep-hourly=0", "--keep-daily=0");
        var time = BackupSite.TimeIn(await worker.Prints("was restored and compared"));
        await site.Put("large/0", "changed");
        await site.Saved("large/");

        // The worker changes its key in the election once. After that, the deletion is the last change, and no file is being written.
        while (!(await CtlProgram.Run(site.Cluster.Url, "get", "elections/", "--prefix")).Contains("acquired", StringComparison.Ordinal))
        {
            Cancelled.ThrowIfCancellationRequested();
        }

        await site.Delete("large/1");
        await site.Saved("large/");

        var row = Assert.Single((await site.Run("list")).TrimEnd().Split('\n')).Split('\t');
        Assert.Equal((time, "yes", "s3://backups/clusters/first one"), (row[0], row[5], row[7]));
        await using var restored = await site.Restore();
        await using var client = new Client.CoordinationClient(restored.Url);
        Assert.Equal(await BackupSite.ReadKeys(site.Client), await BackupSite.ReadKeys(client));
    }
}
