namespace Coordination.Ctl.Tests.Members;

public sealed class EndpointHealthTests
{
    [Fact]
    public async Task A_member_is_unhealthy_while_an_alarm_is_on()
    {
        await using var server = new ServerCluster(ServerCommand.Coordinator, size: 1)
        {
            FlagsOf = static _ => ["--quota-backend-bytes=1000"],
        };
        server.Start(0);
        await server.Serves(0, TestContext.Current.CancellationToken);
        var endpoint = server.Urls[0];
        Task<ProgramRun> Run(params string[] arguments) => CtlProgram.Try(CtlProgram.Path, endpoint, arguments);

        var before = await Run("endpoint", "health");
        var refused = await Run("put", "k", new string('v', 2000));
        var full = await Run("endpoint", "health");
        await CtlProgram.Run(endpoint, "alarm", "disarm");
        var after = await Run("endpoint", "health");

        Assert.Contains("database space exceeded", refused.Errors, StringComparison.Ordinal);
        Assert.Equal((0, 1, 0), (before.ExitCode, full.ExitCode, after.ExitCode));
        Assert.Contains(
            $"{endpoint} is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n", full.Errors, StringComparison.Ordinal);
    }
}
