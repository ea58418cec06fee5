namespace Coordination.Ctl.Tests.Joining;

/// <summary>Commands that run as services, and so for longer than the machines in their settings.</summary>
[Trait("Tier", "Long")]
public sealed class WorkerTests : IAsyncDisposable
{
    private readonly Site _site = new();

    [Fact]
    public async Task The_backup_worker_follows_the_members()
    {
        await _site.First.StartAsync("--init");
        var (place, setting) = (_site.PathOf("backups"), await _site.RunAsync("app", "add", "backups", "role", "backup"));
        await using var worker = _site.Begin($"--endpoints={setting}", "backup", "save", place, "--every=24h", "--changes-every=1s");
        await worker.Prints("was restored and compared");
        await AddMembersAsync();

        await RemoveFirstAsync();
        await _site.RunAsync("put", "config/a", "later");

        await Eventually.Returns(
            () => _site.RunAsync("backup", "restore-prefix", place, "config/"),
            static plan => plan.StartsWith("No key differs", StringComparison.Ordinal), worker.ReadOutput);
    }

    [Fact]
    public async Task Regular_division_follows_the_members()
    {
        await _site.First.StartAsync("--init");
        await AddMembersAsync();
        await using var worker = _site.Begin(
            $"--endpoints={_site.First.ClientUrl}", "partitions", "divide", "tenants/", "--every=1s", "--observe=1s", "--max-bytes=150000");
        await worker.Prints("Counting the writes");

        await RemoveFirstAsync();
        await _site.RunAsync("put", "tenants/a/1", new string('x', 100_000));
        await _site.RunAsync("put", "tenants/b/1", new string('x', 100_000));

        await worker.Prints("Reading the keys of partition 0");
    }

    [Fact]
    public async Task A_watch_and_renewals_follow_the_members()
    {
        await _site.First.StartAsync("--init");
        await AddMembersAsync();
        var lease = (await _site.RunAsync("lease", "grant", "120")).Split(' ')[1];
        await _site.RunAsync("put", "config/a", "earlier", $"--lease={lease}");
        await using var watch = _site.Begin($"--endpoints={_site.First.ClientUrl}", "watch", "config/a", "--rev=1");
        await using var renewals = _site.Begin($"--endpoints={_site.First.ClientUrl}", "lease", "keep-alive", lease);
        await Task.WhenAll(watch.Prints("earlier"), renewals.Prints("keepalived"));

        await RemoveFirstAsync();
        await _site.RunAsync("lease", "revoke", lease);

        await watch.Prints("DELETE");
        await renewals.Prints("expired or revoked");
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task AddMembersAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => _site.Add().StartAsync(_site.Join)).ToList());
        await _site.WaitForVotersAsync(3);
        await _site.RunAsync("context", "refresh");
    }

    private async Task RemoveFirstAsync()
    {
        await _site.RunAsync("member", "remove", (await _site.ListMembersAsync()).Single(member => member[2] == _site.First.Name)[0]);
        await _site.First.KillAsync();
    }
}
