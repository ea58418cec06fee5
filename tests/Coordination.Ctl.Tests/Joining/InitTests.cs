using System.Text;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>What <c>--init</c> creates, and who cannot become a member.</summary>
public sealed class InitTests : IAsyncDisposable
{
    private readonly Site _site = new();

    private Machine First => _site.First;

    [Fact]
    public async Task A_new_cluster_admits_only_its_users_and_members_and_hides_its_secrets()
    {
        await First.StartAsync("--init");
        var setting = await _site.RunAsync("app", "add", "tickets");

        using var stranger = new TestCertificateAuthority();
        using var foreign = stranger.IssueServer("coordinator member", "127.0.0.1").Load();
        using var own = First.ReadCertificate();
        Assert.False(await First.AcceptsAsMemberAsync(null));
        Assert.False(await First.AcceptsAsMemberAsync(foreign));
        Assert.True(await First.AcceptsAsMemberAsync(own));

        var anonymous = await CtlProgram.Try(CtlProgram.Path, First.ClientUrl, [$"--cacert={First.PathOf("ca.pem")}", "get", "a"]);
        Assert.Contains("user name is empty", anonymous.Errors, StringComparison.Ordinal);
        await ExpectErrorAsync("permission denied", $"--endpoints={setting}", "token", "create");
        await ExpectErrorAsync("users cannot be disabled", "auth", "disable");
        Assert.Contains("\"cmdline\": []", await First.GetAsync($"{First.ClientUrl}/debug/vars"), StringComparison.Ordinal);

        await _site.RunAsync("snapshot", "save", _site.PathOf("snapshot"));
        var key = First.Read("authority").Split('\n').Single(static line => line.StartsWith("key ", StringComparison.Ordinal))[4..];
        var visible = await File.ReadAllTextAsync(_site.PathOf("snapshot"), Encoding.Latin1, TestContext.Current.CancellationToken)
            + await _site.RunAsync("get", "", "--from-key") + First.Output;
        Assert.Contains("tickets", visible, StringComparison.Ordinal);
        Assert.All(
            [key, Encoding.Latin1.GetString(Convert.FromBase64String(key)), "trust/", First.Read("join-token").Split('.')[2]],
            secret => Assert.DoesNotContain(secret, visible, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_with_data_warns_only_of_a_token_for_another_cluster()
    {
        const string Warning = "ignoring --join: its token has another CA";
        await using var other = new Site();
        await Task.WhenAll(First.StartAsync("--init"), other.First.StartAsync("--init"));
        foreach (var join in (string[])[_site.Join, "--join=deleted-file", other.Join])
        {
            await First.KillAsync();

            await First.StartAsync(join);

            Assert.Equal(join == other.Join, First.Output.Contains(Warning, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task The_certificate_has_the_given_hosts_of_a_balancer()
    {
        await First.StartAsync("--init", "--certificate-hosts=Balancer.test, 10.0.0.9,[fd00::9],bücher.test");

        using var certificate = First.ReadCertificate();
        Assert.All(
            ["balancer.test", "10.0.0.9", "fd00::9", "xn--bcher-kva.test", "127.0.0.1"],
            host => Assert.True(certificate.MatchesHostname(host), host));
        Assert.False(certificate.MatchesHostname("other.test"));
    }

    [Fact]
    public async Task The_clone_of_a_running_member_does_not_start()
    {
        var clone = _site.Add();
        await First.StartAsync("--init");
        await First.KillAsync();
        await ProgramRun.Expect("cp", ["-a", First.Data, clone.Data], TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        await First.StartAsync();

        await clone.ExpectRefusalAsync($"which runs at {First.PeerUrl}", _site.Join);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Only_a_valid_token_from_a_reachable_machine_makes_a_member()
    {
        await using var other = new Site();
        await Task.WhenAll(First.StartAsync("--init"), other.First.StartAsync("--init"));
        var revoked = await _site.RunAsync("token", "create");
        var (valid, machine) = (First.Read("join-token"), _site.Add());
        var (parts, foreign) = (valid.Split('.'), other.First.Read("join-token").Split('.'));
        Assert.Contains(revoked.Split('.')[1], await _site.RunAsync("token", "list"), StringComparison.Ordinal);
        await _site.RunAsync("token", "revoke", revoked.Split('.')[1]);
        var expired = await _site.RunAsync("token", "create", "--ttl=1s");
        await Eventually.Returns(
            () => _site.RunAsync("token", "list"), list => !list.Contains(expired.Split('.')[1], StringComparison.Ordinal));

        await machine.ExpectRefusalAsync("the join token expired at", $"--join={expired}");
        await machine.ExpectRefusalAsync("was revoked", $"--join={revoked}");
        await machine.ExpectRefusalAsync("token is wrong", $"--join={valid.Replace(parts[2], foreign[2], StringComparison.Ordinal)}");
        await machine.ExpectRefusalAsync("another cluster", $"--join={valid.Replace(parts[4], foreign[4], StringComparison.Ordinal)}");
        await machine.ExpectRefusalAsync("incomplete or damaged", $"--join={valid[..^20]}");
        await machine.ExpectRefusalAsync("needs a join token", $"--join={await _site.RunAsync("app", "add", "edge", "role", "proxy")}");
        await machine.ExpectRefusalAsync("has the name m1", _site.Join, "--name=m1");
        await machine.ExpectRefusalAsync("cannot reach it", _site.Join, $"--initial-advertise-peer-urls={_site.Add().PeerUrl}");
        await machine.ExpectRefusalAsync("another program", _site.Join, $"--initial-advertise-peer-urls={First.PeerUrl}");
        await machine.ExpectRefusalAsync("of --wal-dir has files", _site.Join, $"--wal-dir={First.PathOf("")}");
        Assert.Single(await _site.ListMembersAsync());
        Assert.False(File.Exists(machine.PathOf("authority")));

        // A member with data ignores its token.
        await machine.StartAsync($"--join={valid}");
        Assert.DoesNotContain(parts[2], await machine.GetAsync($"{machine.ClientUrl}/debug/vars"), StringComparison.Ordinal);
        await _site.RunAsync("token", "revoke", valid);
        await machine.StartAsync();
        Assert.Equal(2, (await _site.ListMembersAsync()).Length);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_wrong_clock_is_named()
    {
        var clock = await WallClock.Open(new FileInfo(_site.PathOf("clock")), TestContext.Current.CancellationToken);
        await First.StartAsync("--init");
        var machine = _site.Add();
        machine.Runner = clock.Runner;

        foreach (var hours in new[] { 1, -1, 24 * 60, -48 })
        {
            clock.Set(TimeSpan.FromHours(hours));
            await machine.ExpectRefusalAsync("clock shows", _site.Join);
        }

        Assert.Single(await _site.ListMembersAsync());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_cluster_that_was_created_with_a_wrong_clock_works_when_that_is_corrected()
    {
        var clock = await WallClock.Open(new FileInfo(_site.PathOf("clock")), TestContext.Current.CancellationToken);
        clock.Set(TimeSpan.FromDays(400));
        First.Runner = clock.Runner;
        await First.StartAsync("--init");

        clock.Set(TimeSpan.Zero);

        Assert.Equal("OK", await _site.RunAsync("put", "a", "1"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_flags_must_fit_the_data_directory()
    {
        string[] own = ["--auto-tls", "--peer-auto-tls"];
        await First.StartAsync(own);
        await First.ExpectRefusalAsync("has data, but no built-in CA", "--init");
        await First.StartAsync(own);

        await First.LoseDataAsync();
        await First.StartAsync("--init");
        await First.ExpectRefusalAsync(
            "uses the built-in CA", $"--listen-client-urls=http://127.0.0.1:{First.Ports.Client}",
            $"--listen-peer-urls=http://127.0.0.1:{First.Ports.Peer}");
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_snapshot_is_restored_on_a_new_machine(bool keepsAuthority)
    {
        await First.StartAsync("--init");
        var setting = await _site.RunAsync("app", "add", "tickets");
        await _site.RunAsync("put", "tickets/a", "1");
        await _site.RunAsync("snapshot", "save", _site.PathOf("snapshot"));
        await using var next = new Site();
        var restored = next.First;
        await next.RunAsync(
            "snapshot", "restore", _site.PathOf("snapshot"), "--name=m1", $"--data-dir={restored.Data}",
            $"--initial-cluster=m1={restored.PeerUrl}", $"--initial-advertise-peer-urls={restored.PeerUrl}");
        if (keepsAuthority)
        {
            Directory.CreateDirectory(restored.PathOf(""));
            File.Copy(First.PathOf("authority"), restored.PathOf("authority"));
        }

        await First.KillAsync();
        await next.StartAsync(3);

        var moved = setting.Replace($":{First.Ports.Client}", $":{restored.Ports.Client}", StringComparison.Ordinal);
        var updated = moved.Split('#')[0] + await next.RunAsync("ca", "show", "--setting");
        Assert.Equal(keepsAuthority, moved == updated);
        Assert.Equal("tickets/a\n1", await next.RunAsync($"--endpoints={updated}", "get", "tickets/a"));
    }

    [Fact]
    public async Task A_restored_member_and_an_old_one_do_not_start_beside_each_other()
    {
        await First.StartAsync("--init");
        await _site.RunAsync("snapshot", "save", _site.PathOf("snapshot"));
        var restored = _site.Add();
        await restored.StartAsync(_site.Join);
        await restored.LoseDataAsync();
        await _site.RunAsync(
            "snapshot", "restore", _site.PathOf("snapshot"), "--name=m2", $"--data-dir={restored.Data}",
            $"--initial-cluster=m2={restored.PeerUrl}", $"--initial-advertise-peer-urls={restored.PeerUrl}");

        await restored.ExpectRefusalAsync("a second restore would be a second cluster", _site.Join);
        await restored.ExpectRefusalAsync("stop all old members first", "--init");
        Directory.CreateDirectory(restored.PathOf(""));
        File.Copy(First.PathOf("authority"), restored.PathOf("authority"));
        await restored.ExpectRefusalAsync("stop all old members first", "--init");
        await First.KillAsync();
        await restored.StartAsync("--init");
        await First.ExpectRefusalAsync("is from before a restore");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_restore_with_a_new_authority_reports_what_returns_and_can_be_undone()
    {
        const string Split = "as a second cluster";
        await _site.StartAsync(3);
        await _site.Machines[2].KillAsync();
        var old = _site.Machines[1];
        await _site.RunAsync("put", "services/web/deleted", """{"address":"127.0.0.1"}""");
        await _site.RunAsync("del", "services/web/deleted");
        await _site.RunAsync("put", "services/web/fixed", """{"address":"127.0.0.1"}""");
        await _site.RunAsync("snapshot", "save", _site.PathOf("snapshot"));
        await _site.RunAsync("put", "later", "1");
        await old.KillAsync();
        await First.LoseDataAsync();

        await ExpectErrorAsync(
            "after the backup: web/fixed. ", "snapshot", "restore", _site.PathOf("snapshot"), "--name=m1", $"--data-dir={First.Data}",
            $"--initial-cluster=m1={First.PeerUrl}", $"--initial-advertise-peer-urls={First.PeerUrl}");
        await First.StartAsync("--init");
        Assert.DoesNotContain(Split, (await _site.TryAsync("doctor")).Output, StringComparison.Ordinal);
        await old.LaunchAsync();
        await Eventually.Returns(() => _site.TryAsync("doctor"), static run => run.Output.Contains(Split, StringComparison.Ordinal));

        await First.KillAsync();
        await old.KillAsync();
        await old.StartAsync(_site.Join, "--force-new-cluster", "--raise-revisions");
        await _site.RunAsync("context", "use", $"127.0.0.1:{First.Ports.Client}-old1");
        Assert.Equal("later\n1", await _site.RunAsync("get", "later"));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task ExpectErrorAsync(string error, params string[] arguments) =>
        Assert.Contains(error, (await _site.TryAsync(arguments)).Errors, StringComparison.Ordinal);
}
