using System.Diagnostics;
using System.Text.Json;

namespace Coordination.Ctl.Tests.Sessions;

/// <summary>
/// Tests commands and flags that etcdctl has had since 3.5 or 3.6. Debian's etcdctl does not know them, so their output is written here.
/// </summary>
public sealed class NewerCommandTests : IAsyncLifetime
{
    private readonly ServerCluster _server = new(ServerCommand.Coordinator, size: 1)
    {
        FlagsOf = static _ => ["--watch-progress-notify-interval=100ms"],
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Url => _server.Urls[0];

    public async ValueTask InitializeAsync()
    {
        _server.Start(0);
        await _server.Serves(0, Cancelled);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Keys_are_counted_and_selected_by_revision()
    {
        // These changes have the revisions 2 to 5.
        foreach (var key in new[] { "a", "b", "c", "a" })
        {
            await CtlProgram.Run(Url, "put", key, "x");
        }

        var count = await CtlProgram.Run(Url, "get", "", "--prefix", "--count-only", "-w=fields");
        Assert.EndsWith("\"Count\" : 3\n", count, StringComparison.Ordinal);
        Assert.Equal("a\n\nc\n\n", await GetAsync("--min-mod-rev=4"));
        Assert.Equal("b\n\nc\n\n", await GetAsync("--max-mod-rev=4"));
        Assert.Equal("b\n\nc\n\n", await GetAsync("--min-create-rev=3"));
        Assert.Equal("b\n\n", await GetAsync("--min-create-rev=3", "--max-create-rev=3"));
        await AssertErrorAsync(4, "--min-mod-rev=4 is larger than --max-mod-rev=3", "get a --min-mod-rev=4 --max-mod-rev=3");
        await AssertErrorAsync(
            128, "--count-only is only for `--write-out=fields` and `--write-out=json`", "get a --count-only");
        await AssertErrorAsync(
            128, "`--keys-only` and `--count-only` cannot be set at the same time, choose one", "get a --count-only --keys-only");
        Assert.Equal("2\n", await CtlProgram.Run(Url, "del", "--range", "a", "c"));
    }

    [Fact]
    public async Task Progress_of_a_watch_is_shown()
    {
        await CtlProgram.Run(Url, "put", "k", "v");
        string[] arguments = [$"--endpoints={Url}", .. CtlProgram.Patience, "watch", "none", "--progress-notify"];
        using var watch = Process.Start(new ProcessStartInfo(CtlProgram.Path, arguments)
        {
            RedirectStandardOutput = true,
        })!;
        try
        {
            Assert.Equal("progress notify: 2", await watch.StandardOutput.ReadLineAsync(Cancelled));
        }
        finally
        {
            watch.Kill();
        }
    }

    [Fact]
    public async Task Status_of_users_and_downgrades_is_shown()
    {
        Assert.Equal("Authentication Status: false\nAuthRevision: 1\n", await CtlProgram.Run(Url, "auth", "status"));
        Assert.Contains("\"authRevision\":1}", await CtlProgram.Run(Url, "auth", "status", "-w=json"), StringComparison.Ordinal);
        var enable = await CtlProgram.Try(CtlProgram.Path, Url, ["downgrade", "enable", "3.5"]);
        Assert.Contains("no earlier release can open the data", enable.Errors, StringComparison.Ordinal);
        Assert.StartsWith("The upgrade is finalized", await CtlProgram.Run(Url, "upgrade", "finalize"), StringComparison.Ordinal);
        await AssertErrorAsync(128, "TARGET_VERSION not provided", "downgrade enable");
        await AssertErrorAsync(1, "etcdserver: no inflight downgrade job", "downgrade cancel");
    }

    [Fact]
    public async Task Members_are_listed_without_a_majority()
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 2);
        cluster.Start(0);
        cluster.Start(1);
        await cluster.Serves(0, Cancelled);
        await cluster.Kill(1, Cancelled);

        var members = await CtlProgram.Run(cluster.Urls[0], "member", "list", "--consistency=s");

        Assert.Equal(2, members.Count(static letter => letter == '\n'));
        Assert.Contains("--endpoints", await CtlProgram.Run(Url, "options"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sizes_are_numbers_in_json()
    {
        using var members = JsonDocument.Parse(await CtlProgram.Run(Url, "members", "-w=json"));

        Assert.InRange(members.RootElement[0].GetProperty("size").GetInt64(), 1, 1L << 40);
        Assert.Matches(@"\t[\d.]+ [kM]?B\t", await CtlProgram.Run(Url, "members"));
    }

    private Task<string> GetAsync(params string[] flags) => CtlProgram.Run(Url, ["get", "", "--prefix", "--keys-only", .. flags]);

    private async Task AssertErrorAsync(int exitCode, string message, string command)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, Url, command.Split(' '));
        Assert.Equal((exitCode, $"Error: {message}\n"), (run.ExitCode, run.Errors));
    }
}
