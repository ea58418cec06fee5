using Coordination.Partitioning.Members;
using Coordination.Server.Cluster;
using Coordination.Server.Hosting;
using Coordination.Server.Tests.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Tests how a new member finds its identity, with a member that answers with these lists.</summary>
public sealed class ClusterJoinTests
{
    private const string OwnUrl = "http://127.0.0.1:2382";
    private const string Old = """[{"id":1,"name":"n1","peerURLs":["http://127.0.0.1:2380"],"clientURLs":["http://127.0.0.1:2379"]}]""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_that_has_just_started_may_learn_of_the_new_one_later()
    {
        var current = $"{Old[..^1]},{{\"id\":3,\"name\":\"\",\"peerURLs\":[\"{OwnUrl}\"],\"clientURLs\":[]}}]";
        var answers = 0;
        await using var member = await StartAsync(() => ++answers < 3 ? Old : current);

        var identity = await JoinOf(member).FindIdentityAsync(Token);

        Assert.Equal((7ul, 3ul, true), (identity.ClusterId, identity.MemberId, identity.HasJoined));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_member_that_was_not_added_does_not_start()
    {
        await using var member = await StartAsync(static () => Old);

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => JoinOf(member).FindIdentityAsync(Token));

        Assert.EndsWith(
            $"has no member with the peer URL {OwnUrl}. Add this member first: etcdctl member add NAME --peer-urls={OwnUrl}",
            refusal.Message, StringComparison.Ordinal);
    }

    private static ClusterJoin JoinOf(WebApplication member) => new(
        Configurations.Run(
            "--name=n3", $"--initial-advertise-peer-urls={OwnUrl}", $"--listen-peer-urls={OwnUrl}", "--initial-cluster-state=existing",
            $"--initial-cluster=n1={member.Urls.Single()},n3={OwnUrl}"),
        new MemberListReader(tls: null), TimeProvider.System);

    private static async Task<WebApplication> StartAsync(Func<string> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var member = builder.Build();
        member.Urls.Add("http://127.0.0.1:0");
        member.MapGet(MemberEndpoints.Path, context =>
        {
            context.Response.Headers[MemberEndpoints.ClusterHeader] = MemberEndpoints.DescribeCluster(7);
            return context.Response.WriteAsync(answer());
        });
        await member.StartAsync(Token);
        return member;
    }
}
