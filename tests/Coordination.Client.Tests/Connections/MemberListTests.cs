using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Connections;

public sealed class MemberListTests(SharedServers servers)
{
    [Theory, EveryServer(AndGrains = true)]
    public async Task A_cluster_lists_its_members(ServerKind kind)
    {
        await using var client = servers.Connect(kind);

        var member = Assert.Single(await client.ListMembersAsync(TestLimits.Token));

        Assert.NotEqual(0UL, member.Id);
        Assert.NotEmpty(member.Name);
        Assert.False(member.IsLearner);
        Assert.True(Uri.IsWellFormedUriString(Assert.Single(member.ClientUrls), UriKind.Absolute));
    }
}
