namespace Coordination.Ctl.Tests.Joining;

/// <summary>Commands name the connection settings that they would break.</summary>
[Trait("Tier", "Long")]
public sealed class SettingTests : IAsyncDisposable
{
    private readonly Site _site = new();

    [Fact]
    public async Task The_sixth_rotation_names_exactly_the_settings_that_it_ends()
    {
        await _site.First.StartAsync("--init");
        var first = await _site.RunAsync("app", "add", "first");
        await _site.RunAsync("ca", "rotate");
        var second = await _site.RunAsync("app", "add", "second");
        for (var rotation = 2; rotation <= 5; rotation++)
        {
            await _site.RunAsync("ca", "rotate");
        }

        await ExpectRefusalAsync("this rotation: first, root. ", "ca", "rotate");
        await _site.RunAsync($"--endpoints={first}", "get", "first/a");
        var updated = first.Split('#')[0] + await _site.RunAsync("ca", "show", "--setting");
        await _site.RunAsync("context", "refresh");
        await _site.RunAsync("ca", "rotate", "--force");

        await _site.RunAsync($"--endpoints={updated}", "get", "first/a");
        await _site.RunAsync($"--endpoints={second}", "get", "second/a");
        await ExpectRefusalAsync("unknown authority", $"--endpoints={first}", "--command-timeout=5s", "get", "first/a");
        var withLostMember = first.Replace("#", $",https://127.0.0.1:{ReservedPorts.Next()}#", StringComparison.Ordinal);
        await ExpectRefusalAsync("ca show --setting", $"--endpoints={withLostMember}", "--command-timeout=5s", "get", "first/a");
        await ExpectRefusalAsync("this rotation: second. ", "ca", "rotate");
    }

    [Fact]
    public async Task A_removal_names_the_settings_that_lose_their_members_and_lack_the_address_of_the_cluster()
    {
        await _site.First.StartAsync("--init");
        await _site.RunAsync("app", "add", "early");
        var (second, third) = (_site.Add(), _site.Add());

        // The cluster's address leads to the third machine.
        var address = $"127.0.0.2:{third.Ports.Client}";
        await _site.RunAsync("ca", "address", address);
        var named = await _site.RunAsync("app", "add", "named");
        await Task.WhenAll(
            second.StartAsync(_site.Join), third.StartAsync(_site.Join, $"--listen-client-urls={third.ClientUrl},https://{address}"));
        await _site.WaitForVotersAsync(3);
        await _site.RunAsync("context", "refresh");

        var warning = await RemoveAsync(_site.First);

        Assert.Contains("no member in the original connection settings of: early, root. ", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("named", warning, StringComparison.Ordinal);
        Assert.Equal("OK", await _site.RunAsync($"--endpoints={named}", "put", "named/a", "1"));

        await ExpectRefusalAsync("named", "ca", "address", "--none");
        await _site.RunAsync("ca", "address", "other.test", "--force");
        await Eventually.Holds(() =>
        {
            using var certificate = second.ReadCertificate();
            return certificate.MatchesHostname("other.test") && !certificate.MatchesHostname("127.0.0.2");
        });
        await _site.RunAsync("ca", "address", "--none", "--force");
        Assert.Contains("leaves only one member", await RemoveAsync(second), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_context_gets_the_new_password_of_its_own_user_only()
    {
        await _site.First.StartAsync("--init");
        await _site.RunAsync("user", "add", "other:old");

        var other = await _site.TypeAsync("of-other", "user", "passwd", "other", "--interactive=false");
        var own = await _site.TypeAsync("of-root", "user", "passwd", "root", "--interactive=false");

        Assert.Empty(other.Errors);
        Assert.Contains("has the new password", own.Errors, StringComparison.Ordinal);
        Assert.Contains("other", await _site.RunAsync("user", "list"), StringComparison.Ordinal);
        Assert.Contains("other", await _site.RunAsync("user", "list", "--user=root:of-root"), StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    /// <summary>Returns the warnings. Members refuse a removal in the first seconds of their connections.</summary>
    private async Task<string> RemoveAsync(Machine machine)
    {
        var id = (await _site.ListMembersAsync()).Single(member => member[2] == machine.Name)[0];
        var run = await Eventually.Returns(
            () => _site.TryAsync($"--endpoints={_site.Machines[^1].ClientUrl}", "member", "remove", id), static run => run.ExitCode == 0);
        await machine.KillAsync();
        return run.Errors;
    }

    private async Task ExpectRefusalAsync(string error, params string[] arguments)
    {
        var run = await _site.TryAsync(arguments);
        Assert.True(run.ExitCode != 0 && run.Errors.Contains(error, StringComparison.Ordinal), run.Errors);
    }
}
