namespace Coordination.Examples.Tests;

public sealed class LedgerTests
{
    /// <summary>It takes a minute. The test of the tutorial runs the same programs without load.</summary>
    [Fact(Explicit = true)]
    public async Task Planned_changes_of_the_leader_fail_no_request_and_no_former_leader_writes()
    {
        var cancelled = TestContext.Current.CancellationToken;
        await DebianPackage.Require("python3", "python3", cancelled);
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        string[] projects = ["Coordination.Server", "Coordination.Ctl", "Coordination.Proxy", "Ledger"];
        var folders = projects.Select(project => Path.Combine(AppContext.BaseDirectory, "..", "..", project, configuration));
        var path = string.Join(':', [.. folders, Environment.GetEnvironmentVariable("PATH")]);

        var run = await ProgramRun.Expect(
            "env", [$"PATH={path}", RepositoryFile.Find("examples/Ledger/trial.py")], TimeSpan.FromMinutes(6), cancelled);

        Assert.Contains("Writes by a former leader: 0. Lost entries: 0.", run.Output, StringComparison.Ordinal);
    }
}
