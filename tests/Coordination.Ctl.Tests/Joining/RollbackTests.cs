using System.Text.Json;
using Coordination.Programs;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>An upgrade from the previous release's real server, and back.</summary>
public sealed class RollbackTests : IAsyncDisposable
{
    private const string Previous = "0.3.0";

    private readonly Site _site = new();
    private readonly List<string> _leases = [];
    private string _application = "";
    private ulong _term;

    [Fact(Explicit = true)]
    public async Task An_upgrade_can_be_rolled_back_until_it_is_finalized()
    {
        var built = await ProgramRun.Expect(
            RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), TestContext.Current.CancellationToken);
        var (previous, current) = (new ServerCommand(built.Output.Trim()), ServerCommand.Coordinator);
        Machine[] members = [_site.First, _site.Add(), _site.Add()];
        await CreateAsync(members, previous);

        await InstallAsync(current, members);
        await ExpectOutputAsync($"Members can be rolled back to {Previous}", "status");
        await InstallAsync(previous, members[2]);
        await ExpectOutputAsync($"Version   {ProductVersion.Release} (m1, m2); {Previous} (m3)", "status");
        foreach (var asked in members[1..])
        {
            await ExpectErrorAsync("upgrade all members first", "upgrade", "finalize", $"--endpoints={asked.ClientUrl}");
        }

        await InstallAsync(previous, members[..2]);
        await InstallAsync(current, members);
        await ExpectErrorAsync("invalid downgrade target version", "downgrade", "enable", "0.2");
        await ExpectOutputAsync("Downgrade validate success, cluster version 3.6", "downgrade", "validate", "3.5");
        await ExpectOutputAsync("Downgrade enable success, cluster version 3.6", "downgrade", "enable", Previous);
        await ExpectErrorAsync("a downgrade is enabled", "upgrade", "finalize");
        await ExpectOutputAsync("Downgrade cancel success", "downgrade", "cancel");
        await members[2].KillAsync();
        await UseAsync();
        await ExpectErrorAsync("member m3 does not respond", "upgrade", "finalize");
        await InstallAsync(current, members[2]);

        await _site.RunAsync("upgrade", "finalize");

        await ExpectErrorAsync("no earlier release can open the data", "downgrade", "enable", Previous);
        Assert.DoesNotContain("rolled back", await _site.RunAsync("status"), StringComparison.Ordinal);
        var identity = Path.Combine(members[2].Data, "identity");
        await members[2].WaitForAsync(() => File.ReadAllText(identity).Contains("format 7", StringComparison.Ordinal));
        members[2].Program = previous;
        await members[2].ExpectRefusalAsync("run the version that wrote it");
        await InstallAsync(current, members[2]);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task CreateAsync(Machine[] members, ServerCommand release)
    {
        foreach (var member in members)
        {
            member.Program = release;
            await member.StartAsync(member == _site.First ? "--init" : _site.Join);
        }

        await _site.WaitForVotersAsync(members.Length);
        await _site.RunAsync("context", "refresh");
        await _site.RunAsync("partitions", "create", "tickets/");
        _application = $"--endpoints={await _site.RunAsync("app", "add", "tickets")}";
        await UseAsync();
    }

    private async Task InstallAsync(ServerCommand release, params Machine[] members)
    {
        foreach (var member in members)
        {
            member.Program = release;
            await member.StartAsync();
            await UseAsync(member);
        }
    }

    /// <summary>Adds a key with an owned lease. Checks that a member has all such keys, and that the term has not fallen.</summary>
    private async Task UseAsync(Machine? asked = null)
    {
        _leases.Add((await _site.RunAsync(_application, "lease", "grant", "1800")).Split(' ')[1]);
        await _site.RunAsync(_application, "put", $"tickets/{_leases.Count}", "1", $"--lease={_leases[^1]}");
        using var read = JsonDocument.Parse(
            await _site.RunAsync("get", "tickets/", "--prefix", "-w=json", $"--endpoints={(asked ?? _site.First).ClientUrl}"));
        Assert.Equal(_leases.Count, read.RootElement.GetProperty("count").GetInt32());
        var term = read.RootElement.GetProperty("header").GetProperty("raft_term").GetUInt64();
        Assert.InRange(term, _term, ulong.MaxValue);
        _term = term;
    }

    private async Task ExpectOutputAsync(string text, params string[] arguments) =>
        Assert.Contains(text, await _site.RunAsync(arguments), StringComparison.Ordinal);

    private async Task ExpectErrorAsync(string error, params string[] arguments) =>
        Assert.Contains(error, (await _site.TryAsync(arguments)).Errors, StringComparison.Ordinal);
}
