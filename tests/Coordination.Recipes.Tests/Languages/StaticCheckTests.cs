using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Type-checks and lints the clients for Node and Python.</summary>
[Trait("Tier", "System")]
public sealed class StaticCheckTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_node_client_compiles_and_passes_its_linter()
    {
        await ClientPackages.PrepareAsync();

        // The copy is in a folder that git ignores, and the linter would do so, too.
        var run = await ClientPackages.RunAsync("node", "npm", "run", "lint", "--", "--no-ignore", "--format=default");

        Assert.Matches(@"on [1-9]\d* files", run.Output);
    }

    [Fact]
    public async Task The_python_client_passes_mypy_and_flake8()
    {
        await DebianPackage.Require("mypy", command: "mypy", Cancelled);
        await DebianPackage.Require("flake8", command: "flake8", Cancelled);

        var typed = await ClientPackages.RunAsync("python", "/usr/bin/mypy", "coordination");
        var linted = await ClientPackages.RunAsync("python", "/usr/bin/flake8", "coordination");

        Assert.StartsWith("Success", typed.Output, StringComparison.Ordinal);
        Assert.Empty(linted.Output);
    }
}
