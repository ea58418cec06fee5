using Coordination.Processes.Languages;

namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
[Collection(nameof(SecuredServerTests))]
public sealed class ApplicationTests
{
    [Fact]
    public async Task Examples_and_integrations_run_on_the_five_command_cluster_with_their_documented_grants()
    {
        await Task.WhenAll(ClientPackages.PrepareFrameworksAsync(), ClientPackages.RequireModulesAsync("fastapi", "uvicorn", "gunicorn"));

        await FiveCommandScript.Run(
            $"frameworks='{ClientPackages.Folder}' python={ClientPackages.Python}; before_cluster", "on_cluster",
            "development", "examples");
    }
}
