using Coordination.Client;

namespace Coordination.Ctl.Tests.Backups.Restoring;

public sealed class RestorePointTests
{
    private static readonly string[] Schedule = ["--every=1h", "--changes-every=100ms"];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ServerKind.Coordinator)]
    [InlineData(ServerKind.Etcd)]
    public async Task Cluster_is_restored_as_it_was_before_a_deletion(ServerKind kind)
    {
        await using var site = await BackupSite.Start(kind: kind);
        await site.Put("config/a", "in the backup");
        await site.Put("config/b", "in the backup");
        await using var worker = site.Begin("save", Schedule);
        await worker.Prints("was restored and compared");
        var lease = await site.Client.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Cancelled);
        await site.Put("services/a", "registered", new PutOptions { Lease = lease.Id });
        await site.Delete("config/b");
        await site.Client.KeyValues.When().Then(Operation.Put("config/a", "changed"), Operation.Put("config/c", "new"))
            .CommitAsync(Cancelled);
        var before = await ReadAsync(site.Client);
        var time = await site.Saved("config/");
        await site.Delete("config/");
        await site.Saved("config/");

        await using var restored = await site.Restore($"--at={time}", "--bump-revision=0");

        await using var client = new CoordinationClient(restored.Url);
        Assert.Equal(before, await ReadAsync(client));
        Assert.Contains("granted with TTL(3600s)", await CtlProgram.Run(restored.Url, "lease", "timetolive", $"{lease.Id.Value:x}"));

        // With revisions, versions and leases. The worker changes its keys in the election at any time.
        static async Task<IEnumerable<KeyValue>> ReadAsync(CoordinationClient client) =>
            (await client.KeyValues.GetRangeAsync(KeyRange.All, cancellationToken: Cancelled)).KeyValues
                .Where(static key => !key.Key.StartsWith("elections/"));
    }

    [Fact]
    public async Task Changes_of_a_cluster_with_users_are_restored()
    {
        const string Root = "--user=root:secret";
        await using var site = await BackupSite.Start();
        await site.EnableUsers();
        site.Flags.Add(Root);
        await using var worker = site.Begin("save", Schedule);
        await worker.Prints("was restored and compared");
        await CtlProgram.Run(site.Cluster.Url, Root, "put", "config/a", "after the backup");
        await site.Saved("config/");

        await site.Run("export", site.PathOf("state.db"));
        await using var restored = await site.Restore();

        Assert.Equal("config/a\nafter the backup\n", await CtlProgram.Run(restored.Url, Root, "get", "config/a"));
        Assert.NotEqual(0, (await CtlProgram.Try(CtlProgram.Path, restored.Url, ["get", "config/a"])).ExitCode);
    }

    [Fact]
    public async Task Users_are_those_of_the_last_backup_although_the_worker_continues_an_earlier_one()
    {
        const string Root = "--user=root:secret";
        await using var site = await BackupSite.Start();
        await site.EnableUsers();
        site.Flags.Add(Root);
        await CtlProgram.Run(site.Cluster.Url, Root, "user", "add", "retired:leaked");
        await using var worker = site.Begin("save", Schedule);
        await worker.Prints("was restored and compared");
        var before = await PutAsync("before");
        await CtlProgram.Run(site.Cluster.Url, Root, "user", "delete", "retired");
        await CtlProgram.Run(site.Cluster.Url, Root, "user", "add", "current:new");
        await site.Run("save");
        await PutAsync("after");

        Assert.Equal("after current root", await RestoreAsync());
        Assert.Equal("before retired root", await RestoreAsync($"--at={before}"));

        // The keys do not need that backup, so its loss must not cost the later changes.
        var later = Directory.GetFiles(site.Place, "*.db").Max(StringComparer.Ordinal)!;
        await File.WriteAllTextAsync(later, "damaged", Cancelled);
        Assert.Contains("check 'coordctl user list'", await site.Warn("export", site.PathOf("damaged.db")));
        File.Delete(later);
        Assert.Contains("check 'coordctl user list'", await site.Warn("export", site.PathOf("missing.db")));
        Assert.Equal("after retired root", await RestoreAsync());

        async Task<string> PutAsync(string value)
        {
            await CtlProgram.Run(site.Cluster.Url, Root, "put", "config/a", value);
            return await site.Saved("config/");
        }

        async Task<string> RestoreAsync(params string[] flags)
        {
            await using var restored = await site.Restore(flags);
            var value = await CtlProgram.Run(restored.Url, Root, "get", "config/a", "--print-value-only");
            return (value + await CtlProgram.Run(restored.Url, Root, "user", "list")).Trim().Replace('\n', ' ');
        }
    }

    [Fact]
    public async Task Users_never_come_from_the_backup_of_another_cluster()
    {
        await using var site = await BackupSite.Start();
        await using var other = await BackupSite.Start();
        other.Place = site.Place;
        await CtlProgram.Run(site.Cluster.Url, "user", "add", "own:secret");
        await CtlProgram.Run(other.Cluster.Url, "user", "add", "stranger:secret");
        await using var worker = site.Begin("save", Schedule);
        await worker.Prints("was restored and compared");
        await other.Run("save", "--accept-cluster");
        await site.Put("config/a", "later");
        await site.Saved("config/");

        await using var restored = await site.Restore();

        Assert.Equal("own\n", await CtlProgram.Run(restored.Url, "user", "list"));
    }

    [Fact]
    public async Task Cluster_of_three_starts_from_a_backup_of_partitions_that_were_written_meanwhile()
    {
        await using var site = await BackupSite.Start();
        string[] prefixes = ["a/", "orders/", "orders/eu/", "orders/us/", "z/"];
        await Task.WhenAll(prefixes.Select(prefix => site.Put($"{prefix}moved", "before the partitions")));
        await site.CreatePartition("orders/");
        await site.CreatePartition("orders/eu/");
        await using var worker = site.Begin("save", Schedule);
        var backup = worker.Prints("was restored and compared");
        for (var number = 0; !backup.IsCompleted || number < 100; number++)
        {
            var key = $"{prefixes[number % prefixes.Length]}{number % 23}";
            await (number % 7 == 0 ? site.Delete(key) : site.Put(key, $"{number}"));
        }

        await backup;
        foreach (var prefix in new[] { "orders/", "z/", "a/" })
        {
            await site.Saved(prefix);
        }

        LoopbackPorts[] ports = [LoopbackPorts.Find(), LoopbackPorts.Find(), LoopbackPorts.Find()];
        await using var cluster = site.Begin(
            "start", $"--server={CoordinatorExecutable.Find()}", $"--data-dir={site.PathOf("three")}",
            $"--client-ports={string.Join(',', ports.Select(static port => port.Client))}",
            $"--peer-ports={string.Join(',', ports.Select(static port => port.Peer))}");
        await cluster.Prints("The cluster serves the state of");

        await using var client = new CoordinationClient(ports[2].ClientUrl.ToString());
        Assert.Equal(await BackupSite.ReadKeys(site.Client), await BackupSite.ReadKeys(client));
        Assert.Equal(3, (await client.ListMembersAsync(Cancelled)).Count);
        Assert.True((await client.KeyValues.PutAsync("a/new", "1", cancellationToken: Cancelled)).Revision > 1_000_000_000);
        Assert.Equal(0, await cluster.Stop());
    }

    [Fact]
    public async Task Prefix_is_set_back_in_the_running_cluster()
    {
        await using var site = await BackupSite.Start();
        await site.CreatePartition("config/2");
        await Task.WhenAll(Enumerable.Range(100, 300).Select(number => site.Put($"config/{number}", "old")));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => site.Put($"config/large-{number}", new string('x', 700_000))));
        var granted = await site.Client.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Cancelled);
        var lease = new PutOptions { Lease = granted.Id };
        var expected = await BackupSite.ReadKeys(site.Client);
        await site.Put("config/lock-then", "held", lease);
        await site.Run("save");
        await Task.WhenAll(site.Delete("config/1"), site.Delete("config/2"), site.Delete("config/l"));
        await Task.WhenAll(site.Put("config/300", "new"), site.Put("config/added", "new"), site.Put("other", "new"));
        await site.Put("config/lock-now", "held", lease);
        var damaged = await BackupSite.ReadKeys(site.Client);

        var plan = await site.Run("restore-prefix", "config/");
        Assert.Contains("del \"config/added\"\n", plan);
        Assert.Contains("Nothing was changed. To set 205 keys back", plan);
        Assert.Equal(damaged, await BackupSite.ReadKeys(site.Client));

        Assert.Contains("Set 205 keys back", await site.Run("restore-prefix", "config/", "--force"));
        Assert.Equal(expected.Concat(["config/lock-now=held", "other=new"]), await BackupSite.ReadKeys(site.Client));
    }

    [Fact]
    public async Task Restored_state_of_a_changed_document_is_marked()
    {
        const string State = """{"last":1,"current":1}""";
        await using var site = await BackupSite.Start();
        await site.Put("config/other/state", State);
        await site.Put("config/proxy/state", State);
        await site.Put("config/proxy/versions/1", "{}");
        await site.Run("save");
        Assert.StartsWith("No key differs", await site.Run("restore-prefix", "config/"), StringComparison.Ordinal);
        await site.Put("config/other/state", "no document, because it has no versions");
        await site.Put("config/proxy/versions/2", "{}");

        await site.Run("restore-prefix", "config/", "--force");

        Assert.Equal(
            [$"config/other/state={State}", """config/proxy/state={"last":1,"current":1,"restored":1}"""],
            (await BackupSite.ReadKeys(site.Client)).Where(static key => key.Contains("/state=", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Damaged_backup_points_to_the_older_one()
    {
        await using var site = await BackupSite.Start();
        await site.Run("save");
        var older = BackupSite.TimeIn(await site.Run("list"));
        await site.Run("save");
        var newest = Directory.GetFiles(site.Place, "*.db").Max(StringComparer.Ordinal)!;
        await File.WriteAllTextAsync(newest, "damaged", Cancelled);

        Assert.Contains($"--at={older}", await site.Fail("restore", $"--data-dir={site.PathOf("data")}"));
        Assert.Contains($"--at={older}", await site.Fail("restore-prefix", "a/"));
        await site.Run("export", site.PathOf("state.db"), $"--at={older}");
        await File.WriteAllTextAsync(Path.ChangeExtension(newest, "json"), "damaged", Cancelled);
        var list = await CtlProgram.Try(CtlProgram.Path, site.Cluster.Url, ["backup", "list", site.Place]);
        Assert.Equal((1, older), (list.ExitCode, BackupSite.TimeIn(list.Output)));
    }

    [Fact]
    public async Task Missing_snapshot_is_never_skipped()
    {
        await using var site = await BackupSite.Start();
        await site.Run("save");
        var older = BackupSite.TimeIn(await site.Run("list"));
        await site.Run("save");
        var newest = Directory.GetFiles(site.Place, "*.db").Max(StringComparer.Ordinal)!;
        File.Delete(newest);

        Assert.Contains($"{newest} is missing", await site.Fail("export", site.PathOf("state.db")));
        Assert.Contains($"--at={older}", await site.Fail("restore", $"--data-dir={site.PathOf("data")}"));
        Assert.Contains($"--at={older}", await site.Fail("restore-prefix", "a/"));
        await site.Run("export", site.PathOf("state.db"), $"--at={older}");
        var list = await CtlProgram.Try(CtlProgram.Path, site.Cluster.Url, ["backup", "list", site.Place]);
        Assert.Equal((1, older), (list.ExitCode, BackupSite.TimeIn(list.Output)));
    }

    [Fact]
    public async Task Missing_changes_are_never_skipped()
    {
        await using var site = await BackupSite.Start();
        await using var worker = site.Begin("save", Schedule);
        await worker.Prints("was restored and compared");
        foreach (var key in new[] { "a/1", "a/2" })
        {
            await site.Put(key, "saved");
            await site.Saved("a/");
        }

        await site.CreatePartition("b/");
        await worker.Prints("cannot be saved, because the cluster has changed its partitions");
        var first = Directory.GetFiles(site.Place, "*.changes").Min(StringComparer.Ordinal)!;
        File.Delete(first);

        var missing = await site.Fail("export", site.PathOf("state.db"));
        Assert.Contains(first, missing);
        await site.Run("export", site.PathOf("older.db"), $"--at={BackupSite.TimeIn(missing)}");
        Assert.Contains("has no backup that old", await site.Fail("export", site.PathOf("state.db"), "--at=2020-01-01T00:00Z"));
        Assert.Contains(
            "all members must restore the same state",
            await site.Fail("restore", "--initial-cluster=default=http://localhost:2380,other=http://localhost:2381"));
    }
}
