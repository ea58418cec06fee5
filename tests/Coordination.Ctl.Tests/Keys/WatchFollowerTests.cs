using Coordination.Client;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Tests.Keys;

[Trait("Tier", "System")]
public sealed class WatchFollowerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly ByteString WatchedKey = ByteString.CopyFromUtf8("key");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Calls_and_watches_sign_in_again_when_their_token_is_rejected()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Token);
        await CtlProgram.Run(cluster.Url, "put", "key", "value");
        await CtlProgram.Run(cluster.Url, "user", "add", "root:secret");
        await CtlProgram.Run(cluster.Url, "auth", "enable");
        using var connection = Connect(new() { UserName = "root", Password = "secret" }, cluster.Url);

        // Setting the password invalidates the token: first for the second call, and then for the watch.
        for (var round = 0; round < 2; round++)
        {
            await connection.CallAsync(
                static (server, call) => server.Auth.UserChangePasswordAsync(new() { Name = "root", Password = "secret" }, call));
        }

        Assert.Equal("value", await WatchFirstValueAsync(connection));
    }

    [Fact]
    public async Task A_watch_leaves_a_member_without_a_leader()
    {
        await using var minority = await ServerCluster.Start(ServerKind.Coordinator, size: 2, Token);
        await minority.Kill(1, Token);
        await using var healthy = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Token);
        await CtlProgram.Run(healthy.Url, "put", "key", "value");
        using var connection = Connect(new(), minority.Url, healthy.Url);

        // The healthy server stands in for the majority. A connection that has seen a leader would stay with that cluster.
        await Eventually.Holds(async () => (await connection.CallAsync(
            connection.Current, static (server, call) => server.Maintenance.StatusAsync(new(), call))).Leader == 0);

        Assert.Equal("value", await WatchFirstValueAsync(connection));
    }

    private static Connection Connect(CoordinationClientOptions options, params string[] urls) =>
        new([.. urls.Select(static url => (url, new Uri(url)))], options, Patience);

    private static async Task<string> WatchFirstValueAsync(Connection connection)
    {
        var responses = WatchFollower.FollowAsync(connection, new WatchCreateRequest { Key = WatchedKey, StartRevision = 1 }, Token);
        var first = await responses.FirstAsync(Token).AsTask().WaitAsync(Patience, Token);
        return Assert.Single(first.Events).Kv.Value.ToStringUtf8();
    }
}
