using System.Net;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Access;

/// <summary>Tests who may use leases by their keys. <see cref="MethodAccessTests"/> has the refusals for keys of other users.</summary>
public sealed class LeaseAccessTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Leases_are_listed_while_all_their_keys_belong_to_the_user_and_renewed_while_one_does()
    {
        await using var node = await GuardedNode.StartAsync();
        var (ada, root) = (await node.SignInAsync("ada"), await node.SignInAsync("root"));
        var lease = (await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, ada, cancellationToken: Cancelled)).ID;
        await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, root, cancellationToken: Cancelled);
        await PutAsync(node, "a1", lease, ada);
        Assert.Equal(2, await CountAsync(node, ada));
        using var renewals = node.Leases.LeaseKeepAlive(ada, cancellationToken: Cancelled);
        Assert.Equal(600, await RenewAsync(renewals, lease));

        await PutAsync(node, "b", lease, root);

        Assert.Equal(600, await RenewAsync(renewals, lease));
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => CountAsync(node, ada)));
        await PutAsync(node, "a1", 0, ada);
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(async () => await RenewAsync(renewals, lease)));
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => CountAsync(node, ada)));
        Assert.Equal(2, await CountAsync(node, root));
    }

    [Fact]
    public async Task Keys_in_other_partitions_count()
    {
        await using var node = await GuardedNode.StartAsync();
        var (ada, root) = (await node.SignInAsync("ada"), await node.SignInAsync("root"));
        var created = await node.AskAsync("POST", "/v1/partitions", "root:root-secret", """{"prefix":"Yi8="}""");
        Assert.Equal(HttpStatusCode.OK, created.Status);
        var lease = (await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, ada, cancellationToken: Cancelled)).ID;
        await PutAsync(node, "b/1", lease, root);

        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => RevokeAsync(node, lease, ada)));
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => CountAsync(node, ada)));
        await RevokeAsync(node, lease, root);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("b")]
    [InlineData("ab")]
    public async Task Another_user_cannot_take_the_lease_of_a_lock(string partitions)
    {
        await using var node = await GuardedNode.StartAsync();
        var root = await node.SignInAsync("root");
        var (bob, ada) = (await AddBobAsync(node, root), await node.SignInAsync("ada"));
        foreach (var folder in partitions)
        {
            var body = $$"""{"prefix":"{{ByteString.CopyFromUtf8($"{folder}/").ToBase64()}}"}""";
            Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("POST", "/v1/partitions", "root:root-secret", body)).Status);
        }

        var lease = (await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, ada, cancellationToken: Cancelled)).ID;
        await PutAsync(node, "a/lock", lease, ada);
        var txn = new TxnRequest { Success = { new RequestOp { RequestPut = PartitionClient.Put("b/1", lease) } } };

        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => PutAsync(node, "b/1", lease, bob)));
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(async () => await node.Keys.TxnAsync(txn, bob, null, Cancelled)));
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => RevokeAsync(node, lease, bob)));

        // Root can attach the key, and so could a user who was faster than the holder.
        await PutAsync(node, "b/1", lease, root);
        using var renewals = node.Leases.LeaseKeepAlive(ada, cancellationToken: Cancelled);
        Assert.Equal(600, await RenewAsync(renewals, lease));
        Assert.Equal(600, (await node.Leases.LeaseTimeToLiveAsync(new() { ID = lease }, ada, cancellationToken: Cancelled)).GrantedTTL);
        Assert.Equal(StatusCode.PermissionDenied, await RefusalOf(() => RevokeAsync(node, lease, bob)));

        await PutAsync(node, "b/1", 0, bob);
        await PutAsync(node, "a2", lease, ada);
        await RevokeAsync(node, lease, ada);
    }

    /// <summary>Adds a user who can write the key <c>b/1</c>.</summary>
    private static async Task<Metadata> AddBobAsync(GuardedNode node, Metadata root)
    {
        var permission = new Permission { PermType = Permission.Types.Type.Readwrite, Key = ByteString.CopyFromUtf8("b/1") };
        await node.Auth.UserAddAsync(new() { Name = "bob", Password = "bob-secret" }, root, cancellationToken: Cancelled);
        await node.Auth.RoleAddAsync(new() { Name = "b" }, root, cancellationToken: Cancelled);
        await node.Auth.RoleGrantPermissionAsync(new() { Name = "b", Perm = permission }, root, cancellationToken: Cancelled);
        await node.Auth.UserGrantRoleAsync(new() { User = "bob", Role = "b" }, root, cancellationToken: Cancelled);
        return await node.SignInAsync("bob");
    }

    private static async Task PutAsync(GuardedNode node, string key, long lease, Metadata user) => await node.Keys.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Lease = lease }, user, cancellationToken: Cancelled);

    private static async Task<int> CountAsync(GuardedNode node, Metadata user) =>
        (await node.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), user, cancellationToken: Cancelled)).Leases.Count;

    private static async Task RevokeAsync(GuardedNode node, long lease, Metadata user) =>
        await node.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease }, user, cancellationToken: Cancelled);

    private static async Task<long> RenewAsync(AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, long lease)
    {
        await stream.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, Cancelled);
        Assert.True(await stream.ResponseStream.MoveNext(Cancelled));
        return stream.ResponseStream.Current.TTL;
    }

    private static async Task<StatusCode> RefusalOf(Func<Task> call) => (await Assert.ThrowsAsync<RpcException>(call)).StatusCode;
}
