using System.Diagnostics;

namespace Coordination.Ctl.Tests.Sessions;

public sealed class StopTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("lock", "name")]
    [InlineData("elect", "name", "proposal")]
    public async Task Stopped_holder_releases_its_key_at_once(params string[] command)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        string[] arguments = [$"--endpoints={server.Url}", .. CtlProgram.Patience, .. command];
        using var holder = Process.Start(new ProcessStartInfo(CtlProgram.Path, arguments)
        {
            RedirectStandardOutput = true,
        })!;
        var key = await holder.StandardOutput.ReadLineAsync(cancellationToken);

        Signal.Send(holder.Id, Signal.Terminate);
        await holder.WaitForExitAsync(cancellationToken);

        Assert.Equal(0, holder.ExitCode);
        Assert.StartsWith("name/", key, StringComparison.Ordinal);
        Assert.Equal("", await CtlProgram.Run(server.Url, "get", "name/", "--prefix"));
    }
}
