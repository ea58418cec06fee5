using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;
using Coordination.Conformance.Tests.Targets.Security;

namespace Coordination.Conformance.Tests.Authentication;

/// <summary>Tests watches of users.</summary>
[ManagesUsers]
public sealed class WatchPermissionTests(SecuredServers servers) : IClassFixture<SecuredServers>
{
    [Theory, OnEveryTarget]
    public async Task A_user_watches_granted_keys(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        var user = await root.AddUser(root.CanRead("a", "c"));
        using var stream = user.Watch();
        await stream.Watch(new WatchCreateRequest { Key = root.Key("a"), RangeEnd = root.Key("c") });

        await root.PutAll("b");

        Assert.Equal("b", root.NameOf((await stream.Events(1))[0].Kv.Key));
    }

    [Theory, OnEveryTarget]
    public async Task A_watch_of_other_keys_is_refused_with_the_reason(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        var user = await root.AddUser(root.CanRead("a", "c"));
        using var stream = user.Watch();

        AssertRefused(
            AccessRefusals.PermissionDenied, await stream.Watch(new WatchCreateRequest { Key = root.Key("a"), RangeEnd = root.Key("d") }));

        // The stream can still be used.
        Assert.False((await stream.Watch(root.Key("a"))).Canceled);
    }

    [Theory, OnEveryTarget]
    public async Task A_watch_without_a_user_is_refused_with_the_reason(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        using var anonymous = root.With(null).Watch();
        using var wrong = root.With(new Credentials("wrong")).Watch();

        AssertRefused(AccessRefusals.NoUser, await anonymous.Watch(root.Key("a")));
        AssertRefused(AccessRefusals.InvalidToken, await wrong.Watch(root.Key("a")));
    }

    [Theory, OnEveryTarget]
    public async Task A_watch_cannot_be_created_again_after_its_permission_is_revoked(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        var user = await root.AddUser(root.CanRead("a"));
        using var stream = user.Watch();
        await stream.Watch(root.Key("a"));

        await root.Auth.RevokePermission(root.User(), root.Key("a"));
        await root.Put("a");

        if (target.Capabilities.EndsWatchesWithPermissions)
        {
            Assert.Equal(StatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(stream.Next)).StatusCode);
        }
        else
        {
            await stream.Events(1);
        }

        using var next = user.Watch();
        AssertRefused(AccessRefusals.PermissionDenied, await next.Watch(root.Key("a")));
    }

    private static void AssertRefused(Refusal expected, WatchResponse response) => Assert.Equal(
        (-1L, true, true, $"rpc error: code = {expected.Code} desc = {expected.Text}"),
        (response.WatchId, response.Created, response.Canceled, response.CancelReason));
}
