using System.Net;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Access;

[Trait("Tier", "System")]
public sealed class StreamAccessTests
{
    private const string Ada = "ada:ada-secret";
    private const string Root = "root:root-secret";

    private static readonly Permission Documents =
        new() { Key = ByteString.CopyFromUtf8("config/"), RangeEnd = ByteString.CopyFromUtf8("config0") };

    public enum Withdrawal
    {
        DeleteUser,
        RecreateUser,
        ChangePassword,
        RevokeRole,
        DeleteRole,
        RevokePermission,
    }

    public static TheoryData<Withdrawal> Withdrawals => [.. Enum.GetValues<Withdrawal>()];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>A watch of etcd's clients, one of the JSON gateway, and one of the HTTP API.</summary>
    [Theory, MemberData(nameof(Withdrawals))]
    public async Task No_stream_gets_a_change_after_its_access_was_withdrawn(Withdrawal withdrawal)
    {
        await using var node = await GuardedNode.StartAsync();
        var root = await node.SignInAsync("root");
        await node.Auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest { Name = "a", Perm = Documents }, root, cancellationToken: Cancelled);
        await PublishAsync(node, "public");
        using var watch = await WatchAsync(node, await node.SignInAsync("ada"), Documents.Key, Documents.RangeEnd);
        var request = new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Documents.Key, RangeEnd = Documents.RangeEnd } };
        using var gateway = await node.StreamAsync("/v3/watch", Ada, JsonFormatter.Default.Format(request));
        using var documents = await node.StreamAsync("/v1/config/web/watch", Ada);
        using var gatewayLines = await ReadFirstLineAsync(gateway);
        using var documentLines = await ReadFirstLineAsync(documents);

        await WithdrawAsync(node.Auth, root, withdrawal);
        await PublishAsync(node, "secret");

        var end = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(Cancelled));
        Assert.Equal(EtcdErrors.AccessWithdrawn.Detail, end.Status.Detail);
        Assert.StartsWith("{\"error\":", await gatewayLines.ReadLineAsync(Cancelled), StringComparison.Ordinal);
        Assert.StartsWith("{\"error\":", await documentLines.ReadLineAsync(Cancelled), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_outlives_changes_that_leave_its_permission()
    {
        await using var node = await GuardedNode.StartAsync();
        var root = await node.SignInAsync("root");
        await node.Auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest { Name = "a", Perm = Documents }, root, cancellationToken: Cancelled);
        using var watch = await WatchAsync(node, await node.SignInAsync("ada"), ByteString.CopyFromUtf8("a"), ByteString.Empty);

        await WithdrawAsync(node.Auth, root, Withdrawal.RevokePermission);
        await node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "bob", Password = "b" }, root, cancellationToken: Cancelled);
        await node.PutAsync("a", root);

        Assert.True(await watch.ResponseStream.MoveNext(Cancelled));
        Assert.Single(watch.ResponseStream.Current.Events);
    }

    private static async Task PublishAsync(GuardedNode node, string text) =>
        Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("PUT", "/v1/config/web", Root, $$"""{"text":"{{text}}"}""")).Status);

    private static async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> WatchAsync(
        GuardedNode node, Metadata user, ByteString key, ByteString end)
    {
        var watch = node.Watches.Watch(user, cancellationToken: Cancelled);
        var create = new WatchCreateRequest { Key = key, RangeEnd = end };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }, Cancelled);
        Assert.True(await watch.ResponseStream.MoveNext(Cancelled));
        Assert.False(watch.ResponseStream.Current.Canceled);
        return watch;
    }

    private static async Task<StreamReader> ReadFirstLineAsync(HttpResponseMessage response)
    {
        var lines = new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(Cancelled));
        Assert.DoesNotContain("cancel", await lines.ReadLineAsync(Cancelled), StringComparison.Ordinal);
        return lines;
    }

    private static async Task WithdrawAsync(Auth.AuthClient auth, Metadata root, Withdrawal withdrawal)
    {
        var options = new CallOptions(root, cancellationToken: Cancelled);
        await (withdrawal switch
        {
            Withdrawal.ChangePassword =>
                auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "ada", Password = "new" }, options).ResponseAsync,
            Withdrawal.RevokeRole =>
                auth.UserRevokeRoleAsync(new AuthUserRevokeRoleRequest { Name = "ada", Role = "a" }, options).ResponseAsync,
            Withdrawal.DeleteRole => auth.RoleDeleteAsync(new AuthRoleDeleteRequest { Role = "a" }, options).ResponseAsync,
            Withdrawal.RevokePermission => auth.RoleRevokePermissionAsync(
                new AuthRoleRevokePermissionRequest { Role = "a", Key = Documents.Key, RangeEnd = Documents.RangeEnd },
                options).ResponseAsync,
            _ => (Task)auth.UserDeleteAsync(new AuthUserDeleteRequest { Name = "ada" }, options).ResponseAsync,
        });

        if (withdrawal == Withdrawal.RecreateUser)
        {
            await auth.UserAddAsync(new AuthUserAddRequest { Name = "ada", Password = "new" }, options);
            await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "ada", Role = "a" }, options);
        }
    }
}
