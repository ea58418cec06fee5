namespace Coordination.Ctl.Tests.Sessions;

public sealed class OutputTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("get k")]
    [InlineData("get k -w json")]
    [InlineData("lease list")]
    [InlineData("version")]
    [InlineData("help get")]
    [InlineData("completion bash")]
    public async Task Output_to_a_full_disk_is_an_error(string command)
    {
        await CtlProgram.Run(server.Url, "put", "k", "v");

        var run = await ProgramRun.Of(
            "/bin/sh", ["-c", $"{CtlProgram.Path} {command} --endpoints={server.Url} {string.Join(' ', CtlProgram.Patience)} > /dev/full"],
            TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);

        Assert.Equal((1, "Error: No space left on device\n"), (run.ExitCode, run.Errors));
    }
}
