using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Doctor;

namespace Coordination.Ctl.Tests.Doctor;

public sealed class OpenClusterTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task A_cluster_without_users_is_reported_if_other_machines_can_reach_it()
    {
        await using var invocation = new Invocation(
            ArgumentParser.Parse([$"--endpoints={server.Url}", .. CtlProgram.Patience], GlobalFlags.All));
        var cluster = await Examination.RunAsync(invocation.Connection, [], TimeSpan.Zero);
        var urls = cluster.Members[0].Member!.ClientURLs;

        urls.Add(["http://localhost:2379", "https://[::1]:2379", "unix:///run/coordinator.sock"]);
        Assert.Empty(SecurityChecks.Run(cluster));

        urls.Add("https://node-1.test:2379");
        Assert.Equal(Problem.ClusterHasNoUsers, Assert.Single(SecurityChecks.Run(cluster)).Problem);
        Assert.Empty(SecurityChecks.Run(cluster with { HasUsers = true }));
        Assert.Empty(SecurityChecks.Run(cluster with { HasUsers = null }));
    }
}
