namespace Coordination.Ctl.Tests.Members;

[Trait("Tier", "System")]
public sealed class MoveLeaderTests
{
    [Fact]
    public async Task A_failed_transfer_names_the_problem_of_its_target()
    {
        var token = TestContext.Current.CancellationToken;
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, token);
        var target = (await CtlProgram.Run(cluster.Urls[2], "endpoint", "status")).Split(", ")[1];

        await cluster.Kill(2, token);

        var run = await Eventually.Returns(
            () => CtlProgram.Try(CtlProgram.Path, $"{cluster.Urls[0]},{cluster.Urls[1]}", ["move-leader", target]),
            static run => run.Errors.Contains("took too long", StringComparison.Ordinal));
        Assert.Contains($"member {target} does not respond", run.Errors, StringComparison.Ordinal);
    }
}
