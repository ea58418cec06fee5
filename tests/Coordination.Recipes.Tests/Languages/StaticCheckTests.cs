using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Type-checks and lints the clients for Node and Python, and replays the scenarios of their sessions.</summary>
[Trait("Tier", "System")]
public sealed class StaticCheckTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_node_client_compiles_and_passes_its_linter()
    {
        await ClientPackages.PrepareAsync();

        var run = await ClientPackages.RunInAsync("node", "npm", "run", "lint", "--", "--format=default");

        Assert.Matches(@"on [1-9]\d* files", run.Output);
    }

    [Theory, InlineData("node", "replay.mjs"), InlineData(ClientPackages.Python, "replay.py")]
    public async Task The_session_machine_follows_the_scenarios(string program, string script)
    {
        await ClientPackages.PrepareAsync();
        var folder = Path.GetDirectoryName(RepositoryFile.Find("tests/session-scenarios/README.md"))!;

        var run = await ClientPackages.RunAsync(program, script, folder);

        var titles = Directory.GetFiles(folder, "*.txt").SelectMany(File.ReadLines).Count(static line => line.StartsWith('#'));
        Assert.Equal(titles, run.Output.Trim().Split('\n').Length);
    }

    [Fact]
    public async Task The_python_client_passes_mypy_and_flake8()
    {
        await ClientPackages.PrepareAsync();
        await DebianPackage.Require("mypy", command: "mypy", Cancelled);
        await DebianPackage.Require("flake8", command: "flake8", Cancelled);

        var typed = await ClientPackages.RunInAsync("python", "/usr/bin/mypy", "coordination");
        var linted = await ClientPackages.RunInAsync("python", "/usr/bin/flake8", "coordination");

        Assert.StartsWith("Success", typed.Output, StringComparison.Ordinal);
        Assert.Empty(linted.Output);
    }
}
