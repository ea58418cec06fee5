using System.Diagnostics;
using System.Text.Json.Nodes;
using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Compares the Node client on three members with npm's redlock on three Redis servers that sync each write.</summary>
[Trait("Tier", "System")]
public sealed class RedlockTrial
{
    /// <summary>Removes the settings of tests/short-runs.sh, which cost a busy server a tenth of its speed.</summary>
    private static readonly string[] ShippedSettings =
    [
        "env", "-u", "DOTNET_TieredPGO", "-u", "DOTNET_TC_CallCountThreshold", "-u", "DOTNET_EnableWriteXorExecute",
        "-u", "DOTNET_GCgen0size",
    ];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Node_is_at_least_as_fast_as_redlock_with_64_names()
    {
        await ClientPackages.PrepareFrameworksAsync();
        var redis = await DebianPackage.Require("redis-server", command: "redis-server", Cancelled);
        await using var cluster = new ServerCluster(ServerCommand.Coordinator with { Runner = ShippedSettings }, size: 3);
        await cluster.StartAll(Cancelled);
        string[] ports = [.. cluster.Urls.Select(static _ => $"{ReservedPorts.Next()}")];
        var servers = ports.Select((port, member) => Process.Start(redis, [
            "--bind", "127.0.0.1", "--port", port, "--dir", Path.GetDirectoryName(cluster.DataDirectoryOf(member))!,
            "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--logfile", "redis.log"])).ToList();
        try
        {
            var run = await ClientPackages.RunAsync("node", ["redlock.mjs", string.Join(',', cluster.Urls), .. ports]);

            TestContext.Current.TestOutputHelper!.WriteLine(run.Output);
            Assert.True((double)JsonNode.Parse(run.Output)!["ratio"]! >= 1, run.Output);
        }
        finally
        {
            servers.ForEach(static server => server.Kill());
            servers.ForEach(static server => server.Dispose());
        }
    }
}
