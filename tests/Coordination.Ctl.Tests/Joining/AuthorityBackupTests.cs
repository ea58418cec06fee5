using System.Security.Cryptography;
using Coordination.Ctl.Tests.Backups;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>The built-in CA in backups.</summary>
public sealed class AuthorityBackupTests : IAsyncDisposable
{
    private const string Finding = "No backup has the current CA";

    private readonly Site _site = new();

    public AuthorityBackupTests() => File.WriteAllText(_site.PathOf("key"), RandomNumberGenerator.GetHexString(64));

    private Machine First => _site.First;

    private string Place => _site.PathOf("backups");

    private string Key => $"--encryption-key-file={_site.PathOf("key")}";

    [Fact]
    public async Task Only_an_encrypted_backup_has_the_CA_and_its_absence_is_reported()
    {
        await First.StartAsync("--init");
        var plain = await _site.TryAsync("backup", "save", Place);
        Assert.Equal(0, plain.ExitCode);
        Assert.Contains("add --encryption-key-file", plain.Errors, StringComparison.Ordinal);
        Assert.Contains(Finding, (await _site.TryAsync("doctor")).Output, StringComparison.Ordinal);
        Assert.Contains("The backup lacks it", (await RestoreAsync(_site.Add())).Errors, StringComparison.Ordinal);

        Assert.Empty((await _site.TryAsync("backup", "save", Place, Key)).Errors);

        Assert.DoesNotContain(Finding, (await _site.TryAsync("doctor")).Output, StringComparison.Ordinal);
        var key = First.Read("authority").Split('\n').Single(static line => line.StartsWith("key ", StringComparison.Ordinal))[4..];
        Assert.All(Directory.GetFiles(Place), file => Assert.DoesNotContain(key, File.ReadAllText(file), StringComparison.Ordinal));

        var copy = _site.Add();
        File.Delete(Assert.Single(Directory.GetFiles(Place, "*.ca.enc")));
        Assert.Contains("add --new-ca", (await RestoreAsync(copy, Key)).Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await RestoreAsync(copy, Key, "--new-ca")).ExitCode);
        Assert.False(File.Exists(copy.PathOf("authority")));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_earlier_state_gets_the_CA_that_the_worker_saved_after_a_rotation()
    {
        await First.StartAsync("--init");
        await using var proxy = new ProxyMachine();
        await proxy.StartAsync($"--join={First.PathOf("proxy-token")}");
        var setting = await _site.RunAsync("app", "add", "tickets");
        string time;
        await using (var worker = await StartWorkerAsync("24h"))
        {
            time = (await worker.Prints("was restored and compared")).Split(' ')[1];
            await _site.RunAsync("ca", "rotate");
            await worker.Prints("was restored and compared");
        }

        await proxy.WaitForLogAsync("trusting only the new CA");
        await First.LoseDataAsync();
        Assert.Equal(0, (await RestoreAsync(First, Key, $"--at={time}")).ExitCode);
        await First.StartAsync("--init");

        await _site.RunAsync(
            $"--endpoints={setting}", "put", "services/tickets/a", $$"""{"port":{{ReservedPorts.Next()}},"address":"127.0.0.1"}""");
        await _site.RunAsync("put", "services/orders/a", $$"""{"port":{{ReservedPorts.Next()}},"address":"127.0.0.1"}""");
        await proxy.WaitForServiceAsync("orders");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_new_user_causes_an_early_backup()
    {
        await First.StartAsync("--init");

        // The test does not wait as long as the interval.
        await using (var worker = await StartWorkerAsync("3m"))
        {
            await worker.Prints("was restored and compared");
            await _site.RunAsync("user", "add", "late", "--no-password");
            await worker.Prints("was restored and compared");
        }

        await First.LoseDataAsync();
        await RestoreAsync(First, Key);
        await First.StartAsync("--init");
        Assert.Contains("late", await _site.RunAsync("user", "list"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_earlier_state_does_not_get_the_CA_of_another_cluster_in_the_place()
    {
        await using var other = new Site();
        await Task.WhenAll(First.StartAsync("--init"), other.First.StartAsync("--init"));
        var time = (await _site.RunAsync("backup", "save", Place, Key)).Split(' ')[1];
        await other.RunAsync("backup", "save", Place, Key, "--accept-cluster");
        var restored = _site.Add();

        await RestoreAsync(restored, Key, $"--at={time}");

        Assert.Equal(First.Read("authority"), restored.Read("authority"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task After_a_restore_elsewhere_the_doctor_names_the_settings_without_a_member_until_one_returns()
    {
        const string Stranded = "leads to a member: tickets.";
        await First.StartAsync("--init");
        await _site.RunAsync("app", "add", "tickets");
        await _site.RunAsync("backup", "save", Place, Key);
        await First.LoseDataAsync();
        var other = _site.Add();
        Assert.Equal(0, (await RestoreAsync(other, Key)).ExitCode);
        await other.StartAsync("--init");
        var root = $"--endpoints={other.Read("root-endpoints")}";

        Assert.Contains(Stranded, (await _site.TryAsync(root, "doctor", "-w=json")).Output, StringComparison.Ordinal);

        await First.StartAsync($"--join={other.Read("join-token")}");
        await Eventually.Returns(
            () => _site.TryAsync(root, "doctor", "-w=json"), static run => !run.Output.Contains(Stranded, StringComparison.Ordinal));
        var id = (await _site.RunAsync(root, "member", "list")).Split('\n')
            .Single(line => line.Contains(First.PeerUrl, StringComparison.Ordinal));
        var removal = await _site.TryAsync(root, "member", "remove", id.Split(',')[0]);
        Assert.Contains("no member in the original connection settings of: tickets. ", removal.Errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Beside_the_running_original_a_copy_starts_only_with_a_new_CA()
    {
        await First.StartAsync("--init");
        await _site.RunAsync("backup", "save", Place, Key);
        var (twin, copy) = (_site.Add(), _site.Add());
        await RestoreAsync(twin, Key);
        await RestoreAsync(copy, Key, "--new-ca");

        await twin.ExpectRefusalAsync($"The cluster of this backup still runs at {First.ClientUrl}", "--init");

        await copy.StartAsync("--init");
        await _site.RunAsync("put", "original", "works");
        await First.KillAsync();
        await twin.StartAsync("--init");
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task<RunningProgram> StartWorkerAsync(string every) => new(
        CtlProgram.Path,
        [
            $"--endpoints={await _site.RunAsync("app", "add", "backups", "role", "backup")}", .. CtlProgram.Patience,
            "backup", "save", Place, Key, $"--every={every}", "--changes-every=1s",
        ]);

    private Task<ProgramRun> RestoreAsync(Machine machine, params string[] flags) => _site.TryAsync(
    [
        "backup", "restore", Place, "--address=127.0.0.1", $"--name={machine.Name}", $"--data-dir={machine.Data}",
        $"--initial-advertise-peer-urls={machine.PeerUrl}", .. flags,
    ]);
}
