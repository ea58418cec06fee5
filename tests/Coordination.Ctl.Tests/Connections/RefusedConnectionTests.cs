namespace Coordination.Ctl.Tests.Connections;

public sealed class RefusedConnectionTests(SharedServer server) : IClassFixture<SharedServer>
{
    private readonly string _closed = $"http://127.0.0.1:{ReservedPorts.Next()}";

    [Theory]
    [InlineData(""), InlineData("root:secret")]
    public async Task A_snapshot_ends_with_the_reason_and_leaves_no_file(string user)
    {
        var folder = Directory.CreateTempSubdirectory("refused-");

        var run = await CtlProgram.Try(
            CtlProgram.Path, _closed, ["--command-timeout=5s", $"--user={user}", "snapshot", "save", Path.Combine(folder.FullName, "a")]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("No server responds (Connection refused", run.Errors, StringComparison.Ordinal);
        Assert.Empty(folder.GetFiles());
        folder.Delete();
    }

    [Fact]
    public async Task A_health_check_names_the_reason_and_counts_the_healthy_endpoints()
    {
        var run = await CtlProgram.Try(CtlProgram.Path, $"{server.Url},{_closed}", ["endpoint", "health"]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"{_closed} does not respond (Connection refused", run.Errors, StringComparison.Ordinal);
        Assert.EndsWith("Healthy endpoints: 1 of 2.\nError: unhealthy cluster\n", run.Errors, StringComparison.Ordinal);
    }
}
