using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Doctor;

namespace Coordination.Ctl.Tests.Doctor;

public sealed class SplitChecksTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task Endpoints_of_two_clusters_are_the_first_finding()
    {
        await using var other = new ServerCluster(ServerCommand.Coordinator, size: 1);
        await other.StartAll(TestContext.Current.CancellationToken);

        var finding = Diagnosis.Of(await Examine($"{server.Url},{other.Urls[0]}")).Findings[0];

        Assert.Equal((Problem.SeveralClusters, true), (finding.Problem, finding.IsCritical));
    }

    [Fact]
    public async Task An_alias_of_a_member_and_a_closed_port_are_no_second_cluster()
    {
        var cluster = await Examine($"{server.Url},localhost:{new Uri($"{server.Url}").Port},127.0.0.1:1");

        Assert.Contains(cluster.OtherEndpoints, static alias => alias.Now.Cluster is not null);
        Assert.Empty(SplitChecks.Run(cluster));
    }

    private static async Task<Examination> Examine(string endpoints)
    {
        await using var invocation = new Invocation(
            ArgumentParser.Parse([$"--endpoints={endpoints}", .. CtlProgram.Patience], GlobalFlags.All));
        return await Examination.RunAsync(invocation.Connection, [], TimeSpan.Zero);
    }
}
