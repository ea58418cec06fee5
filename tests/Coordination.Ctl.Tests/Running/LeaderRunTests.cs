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

    [Fact]
    public async Task The_leader_is_announced_and_starts_again_when_its_key_was_deleted_and_a_candidate_stops_without_a_run()
    {
        await using var client = new CoordinationClient(server.Url);
        var registry = new ServiceRegistry(client.Root);
        const string Flags = "--service led --check none --leader led --stop-timeout 0s";
        await using var leader = Script.Run(server, Flags, Exclusive);
        var first = await leader.PrintsNumbers("leads ");
        await Eventually.Equal(first[0], AnnouncedAsync);
        await using (var candidate = Script.Run(server, Flags, "exit 3"))
        {
            await candidate.Prints("waiting to lead elections/led");
            Assert.Equal(0, await candidate.Stop());
        }

        var key = (await new Election(client.Root, "elections/led").FindLeaderAsync(Token))!.Candidate;
        await client.KeyValues.DeleteAsync(key, cancellationToken: Token);

        var second = await leader.PrintsNumbers("leads ");
        Assert.Equal(0, second[2]);
        await Eventually.Equal(second[0], AnnouncedAsync);

        async Task<long?> AnnouncedAsync() =>
            (await registry.GetInstancesAsync("led", cancellationToken: Token)).SingleOrDefault()?.LeaderToken?.Value;
    }
}
