namespace Coordination.Examples.Tests;

public sealed class NoServerTests
{
    private static readonly string[] Examples = ["FencedLock", "LeaderElection", "LiveConfiguration", "ServiceDiscovery", "WorkQueue"];

    [Fact]
    public async Task Every_example_says_in_one_line_that_no_server_answers_without_the_password()
    {
        var nobody = LoopbackPorts.Find().ClientUrl.Authority;

        // At the same time: each of them tries for ten seconds.
        var runs = await Task.WhenAll(Examples.Select(name => ExampleProgram.Run(name, $"http://ann:secret@{nobody}")));

        Assert.All(runs, run =>
        {
            Assert.Equal((1, ""), (run.ExitCode, run.Output));
            var line = Assert.Single(run.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries));
            Assert.Matches($"^{nobody}: (No server could serve in time|No response to a write before the timeout)", line);
            Assert.DoesNotContain("secret", line, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task An_invalid_address_is_refused_in_one_line()
    {
        const string Address = "ftp://127.0.0.1:2379";
        var run = await ExampleProgram.Run("ServiceDiscovery", Address);

        Assert.Equal((1, ""), (run.ExitCode, run.Output));
        var line = Assert.Single(run.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.StartsWith($"{Address}: ", line, StringComparison.Ordinal);
    }
}
