namespace Coordination.Consul.Tests;

public sealed class CallTests(SharedCluster shared)
{
    public static TheoryData<string> Files => [.. CallPlayer.Files];

    [Theory, MemberData(nameof(Files))]
    public async Task Members_respond_as_Consul_does(string file) =>
        Assert.NotEmpty(await new CallPlayer(shared.Cluster.Agents, verifies: true).PlayAsync(file));
}
