using Coordination.Client;
using Coordination.Ctl.Tests.Backups;
using Coordination.Ctl.Tests.Running;

namespace Coordination.Ctl.Tests.Overview;

/// <summary>Locks and elections whose names lack the usual prefix.</summary>
public sealed class OtherNamesTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task They_are_listed_and_their_namesakes_are_reported()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var handle = await client.Locks.AcquireAsync("x", cancellationToken: TestContext.Current.CancellationToken);
        await using var elect = Start("elect", "y", "me");
        await elect.Prints("me");

        await using var holder = Start("lock", "x");
        await using var run = Script.Run(server, "--leader=y", $"echo leads; {Script.Idle}");

        await holder.Prints("'x' and 'locks/x' are both in use");
        await run.Prints("'elections/y' and 'y' are both in use");
        await Eventually.Equal("locks/x x", () => List("locks"));
        await Eventually.Equal("elections/y y", () => List("elections"));
    }

    private RunningProgram Start(params string[] arguments) =>
        new(CtlProgram.Path, [$"--endpoints={server.Url}", .. CtlProgram.Patience, .. arguments]);

    private async Task<string> List(string command) =>
        string.Join(' ', (await CtlProgram.Run(server.Url, command)).TrimEnd().Split('\n').Select(static row => row.Split('\t')[0]));
}
