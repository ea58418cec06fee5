using System.Net;
using System.Net.Sockets;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Running;

public sealed class LeaderRunTests(SharedServer server) : IClassFixture<SharedServer>, IDisposable
{
    private readonly string _lockFile = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>
    /// Gets a script that prints its token, its guard and the result of locking a file, which fails while a process of another run exists.
    /// </summary>
    private string Exclusive => $"exec 9>{_lockFile}; flock -n 9; locked=$?; trap '' TERM; "
        + $"echo leads $COORDINATION_FENCING_TOKEN $(cut -d' ' -f5 /proc/$$/stat) $locked; {Script.Idle}";

    public void Dispose() => File.Delete(_lockFile);

    [Fact]
    public async Task The_timeline_shows_a_program_that_had_to_be_killed()
    {
        await using var run = Script.Run(server, "--leader stubborn --stop-timeout 100ms", $"trap '' TERM; echo started; {Script.Idle}");
        await run.Prints("started");

        await run.Stop();

        await CtlProgram.RunUntil("failed: the program was killed", server.Url, "history", "elections/stubborn");
    }

    [Fact]
    public async Task A_standby_ends_with_its_terminal()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var leader = await new Election(client.Root, "elections/hangup").CampaignAsync("first", Token);
        var command = $"exec {CtlProgram.Path} --endpoints={server.Url} run --leader hangup --ttl 10m -- true";
        await using var terminal = new Backups.RunningProgram(
            "env", ["--default-signal=HUP", "SHELL=/bin/sh", "script", "--quiet", "--command", command, "/dev/null"]);
        await Eventually.Equal(2, CountCandidatesAsync);

        terminal.Send(Signal.Killed);

        await Eventually.Equal(1, CountCandidatesAsync);

        async Task<int> CountCandidatesAsync() =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("elections/hangup/"), cancellationToken: Token)).KeyValues.Count;
    }

    [Theory]
    [InlineData(Signal.Killed)]
    [InlineData(Signal.Stop)]
    public async Task The_program_is_gone_before_the_next_starts_if_all_processes_of_coordctl_are_killed_or_frozen(int signal)
    {
        var flags = $"--leader lost-{signal} --ttl 2s --stop-timeout 0s";
        await using var first = Script.Run(server, flags, Exclusive);
        var before = await first.PrintsNumbers("leads ");

        // A frozen guard cannot react to the end of coordctl.
        Signal.Send((int)before[1], Signal.Stop);
        first.Send(signal);
        Signal.Send((int)before[1], signal);
        await using var second = Script.Run(server, flags, Exclusive);
        var after = await second.PrintsNumbers("leads ");

        Assert.True(after[0] > before[0]);
        Assert.Equal(0, after[2]);
        if (signal == Signal.Stop)
        {
            first.Send(Signal.Continue);
            await first.Prints("stopped the program");
            await second.Stop();
            Assert.Equal(0, (await first.PrintsNumbers("leads "))[2]);
        }
    }

    [Fact]
    public async Task A_program_in_a_group_of_its_own_ends_with_coordctl()
    {
        await using var run = Script.Run(
            server, "--leader own-group", $"exec setsid sh -c 'exec 9>{_lockFile}; flock 9; echo leads; {Script.Idle}'");
        await run.Prints("leads");

        run.Send(Signal.Killed);

        await ProgramRun.Expect("flock", [_lockFile, "true"], TimeSpan.FromMinutes(1), Token);
    }

    [Theory]
    [InlineData("timeout 600", Signal.Terminate)]
    [InlineData("setsid --fork", Signal.Terminate)]
    [InlineData("timeout 600", Signal.Killed)]
    [InlineData("setsid --fork", Signal.Killed)]
    public async Task A_descendant_in_another_group_ends_with_coordctl(string launcher, int signal)
    {
        var worker = $"exec 9>{_lockFile}; flock 9; echo guard $0; {Script.Idle}";
        await using var run = Script.Run(
            server, $"--leader {Guid.NewGuid()}", $"{launcher} sh -c '{worker}' $(cut -d' ' -f5 /proc/$$/stat); {Script.Idle}");
        var guard = (await run.PrintsNumbers("guard "))[0];
        if (signal == Signal.Killed)
        {
            // The guard has a pipe with O_ASYNC for its own group, for the program, and for the worker.
            await Eventually.Holds(() => Directory.GetFiles($"/proc/{guard}/fdinfo")
                .Count(static file => File.ReadAllText(file).Contains("flags:\t020001", StringComparison.Ordinal)) == 3);
        }

        run.Send(signal);

        await ProgramRun.Expect("flock", [_lockFile, "true"], TimeSpan.FromMinutes(1), Token);
    }

    [Fact]
    public async Task The_announced_leader_changes_with_a_handover_a_failed_check_and_a_deleted_key()
    {
        await using var client = new CoordinationClient(server.Url);
        var (registry, election) = (new ServiceRegistry(client.Root), new Election(client.Root, "elections/led"));
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        const string Flags = "--service led --leader led --drain-time 0s --stop-timeout 0s";
        await using var first = Script.Run(server, $"{Flags} --id first --check none", Exclusive);
        await LeadsAsync(first);
        var check = $"--port {((IPEndPoint)port.LocalEndpoint).Port} --check-settings interval=1s,failures=1,timeout=1m";
        await using var second = Script.Run(server, $"{Flags} --id second {check}", Exclusive);
        await Eventually.Holds(async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("elections/led/"), cancellationToken: Token)).KeyValues.Count == 2);

        await election.HandOverAsync("second", TimeSpan.FromMinutes(1), Token);
        await LeadsAsync(second);

        port.Stop();
        await LeadsAsync(first);
        await second.Prints("waiting to lead elections/led");
        Assert.Equal(0, await second.Stop());

        await client.KeyValues.DeleteAsync((await election.FindLeaderAsync(Token))!.Candidate, cancellationToken: Token);
        await LeadsAsync(first);

        async Task LeadsAsync(Backups.RunningProgram leader)
        {
            var printed = await leader.PrintsNumbers("leads ");
            Assert.Equal(0, printed[2]);
            await Eventually.Holds(async () =>
                await registry.GetInstancesAsync("led", InstanceFilter.All, Token) is [var only] && only.LeaderToken?.Value == printed[0]);
        }
    }
}
