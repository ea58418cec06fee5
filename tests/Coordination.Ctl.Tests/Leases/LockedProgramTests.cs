using Coordination.Client;
using Coordination.Ctl.Tests.Backups;
using Coordination.Ctl.Tests.Running;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Leases;

public sealed class LockedProgramTests(SharedServer server) : IClassFixture<SharedServer>, IDisposable
{
    private readonly string _lockFile = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_lockFile);

    [Fact]
    public async Task A_lost_lock_kills_the_program_and_its_descendants()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = await Start("lost", onTermination: "");

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("lost/"), cancellationToken: Token);

        await run.Prints("the lock was lost");
        await ExpectNoWorker();
        Assert.Equal(1, await run.Exits());
    }

    [Theory]
    [InlineData("exits", "echo signalled; exit")]
    [InlineData("continues", "echo signalled")]
    public async Task SIGTERM_reaches_all_descendants_and_the_lock_outlives_them(string name, string onTermination)
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = await Start(name, onTermination);

        run.Send(Signal.Terminate);

        await run.Prints("signalled");
        await using var next = await new DistributedMutex(client.Root, name).AcquireAsync(Token);
        await ExpectNoWorker();
        await run.Prints("exit status 143");
    }

    private async Task<RunningProgram> Start(string name, string onTermination)
    {
        var script = $"timeout 600 sh -c 'trap \"{onTermination}\" TERM; exec 9>{_lockFile}; flock 9; echo holds; {Script.Idle}'; exit";
        var run = new RunningProgram(
            CtlProgram.Path, [$"--endpoints={server.Url}", .. CtlProgram.Patience, "lock", "--ttl=600", name, "--", "sh", "-c", script]);
        await run.Prints("holds");
        return run;
    }

    private Task<ProgramRun> ExpectNoWorker() => ProgramRun.Expect("flock", ["-n", _lockFile, "true"], TimeSpan.FromMinutes(1), Token);
}
