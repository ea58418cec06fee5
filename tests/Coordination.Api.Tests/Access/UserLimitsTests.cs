using System.Net;
using System.Text.Json;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Server;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Access;

[Trait("Tier", "System")]
public sealed class UserLimitsTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>100 requests at the same time take less than 99 seconds.</summary>
    [Fact]
    public async Task A_user_beyond_the_limit_of_requests_is_refused_for_a_second_and_others_are_not()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(RequestsPerSecond: 1), UnlimitedUsers = ["root"] });
        var ada = await node.SignInAsync("ada");
        var root = await node.SignInAsync("root");

        var refusals = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => FindRefusalAsync(node, "a", ada)));
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => node.PutAsync($"r{i}", root)));

        var refusal = refusals.First(static refusal => refusal is not null)!;
        Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
        Assert.Equal("coordination: the limit --user-requests-per-second=1 of this user is reached; retry later", refusal.Status.Detail);
        await Eventually.Holds(async () => await FindRefusalAsync(node, "a", ada) is null);
    }

    /// <summary>The response is larger than the limit for an hour.</summary>
    [Fact]
    public async Task Bytes_of_a_response_count_after_it_was_sent()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(BytesPerSecond: 100), UnlimitedUsers = ["root"] });
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFrom(new byte[400_000]) };
        await node.Keys.PutAsync(put, await node.SignInAsync("root"), cancellationToken: Cancelled);
        var ada = await node.SignInAsync("ada");

        await node.Keys.RangeAsync(new RangeRequest { Key = put.Key }, ada, cancellationToken: Cancelled);

        // The client can have the response before the server counts it.
        RpcException? refusal = null;
        await Eventually.Holds(async () => (refusal = await FindRefusalAsync(node, "a", ada)) is not null);
        Assert.Contains("--user-bytes-per-second=100", refusal!.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_closed_watch_makes_room_for_another_one()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(Watches: 2) });
        var ada = await node.SignInAsync("ada");
        using var first = node.Watches.Watch(ada, cancellationToken: Cancelled);
        using var second = node.Watches.Watch(ada, cancellationToken: Cancelled);
        Assert.False((await CreateAsync(first)).Canceled);
        Assert.False((await CreateAsync(second)).Canceled);

        var refused = await CreateAsync(second);
        Assert.True(refused.Canceled);
        Assert.Contains("coordination: the limit --user-watches=2 ", refused.CancelReason, StringComparison.Ordinal);

        await first.RequestStream.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = 0 } }, Cancelled);
        Assert.True(await first.ResponseStream.MoveNext(Cancelled));
        Assert.False((await CreateAsync(second)).Canceled);

        // The watches of a closed stream end, too.
        second.Dispose();
        await Eventually.Holds(async () => !(await CreateAsync(first)).Canceled);
    }

    [Fact]
    public async Task Streams_without_watches_are_limited_too()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(Watches: 1) });
        var ada = await node.SignInAsync("ada");
        var streams = Enumerable.Range(0, 1 + Api.Access.UserLimits.IdleStreamsMax)
            .Select(_ => node.Watches.Watch(ada, cancellationToken: Cancelled)).ToList();
        Assert.Single(await Task.WhenAll(streams.Select(stream => CreateAsync(stream))), static response => !response.Canceled);

        using var refused = node.Watches.Watch(ada, cancellationToken: Cancelled);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => refused.ResponseStream.MoveNext(Cancelled));
        Assert.Contains("--user-watches=1", refusal.Status.Detail, StringComparison.Ordinal);

        streams.ForEach(static stream => stream.Dispose());
        await Eventually.Succeeds(
            async () =>
            {
                using var next = node.Watches.Watch(ada, cancellationToken: Cancelled);
                await CreateAsync(next);
            },
            WaitOptions.Despite<RpcException>());
    }

    /// <summary>A stream of changes of the HTTP API, of a document, and a watch of etcd's clients.</summary>
    [Fact]
    public async Task Streams_of_changes_count_as_watches()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(Watches: 2) });
        var root = await node.SignInAsync("root");
        using var services = await node.StreamAsync("/v1/services/web/watch", "root:root-secret");
        using var documents = await node.StreamAsync("/v1/config/web/watch", "root:root-secret");
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (services.StatusCode, documents.StatusCode));

        using var refused = await node.StreamAsync("/v1/services/web/watch", "root:root-secret");
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Contains("--user-watches=2", await refused.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        using var watch = node.Watches.Watch(root, cancellationToken: Cancelled);
        Assert.True((await CreateAsync(watch)).Canceled);

        services.Dispose();
        await Eventually.Holds(async () => !(await CreateAsync(watch)).Canceled);
    }

    /// <summary>The first message is larger than the limit for an hour.</summary>
    [Fact]
    public async Task Bytes_of_streamed_responses_count()
    {
        await using var node = await GuardedNode.StartAsync(
            static options => options with { UserLimits = new UserLimitOptions(BytesPerSecond: 100), UnlimitedUsers = ["root"] });
        var root = await node.SignInAsync("root");
        await node.Auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest
            {
                Name = "a",
                Perm = new Permission { Key = ByteString.CopyFromUtf8("config/"), RangeEnd = ByteString.CopyFromUtf8("config0") },
            },
            root, cancellationToken: Cancelled);
        var document = JsonSerializer.Serialize(new { text = new string('x', 400_000) });
        Assert.Equal(HttpStatusCode.OK, (await node.AskAsync("PUT", "/v1/config/web", "root:root-secret", document)).Status);

        using var changes = await node.StreamAsync("/v1/config/web/watch", "ada:ada-secret");
        Assert.Equal(HttpStatusCode.OK, changes.StatusCode);

        RpcException? refusal = null;
        var ada = await node.SignInAsync("ada");
        await Eventually.Holds(async () => (refusal = await FindRefusalAsync(node, "a", ada)) is not null);
        Assert.Contains("--user-bytes-per-second=100", refusal!.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<RpcException?> FindRefusalAsync(GuardedNode node, string key, Metadata user)
    {
        try
        {
            await node.PutAsync(key, user);
            return null;
        }
        catch (RpcException refusal)
        {
            return refusal;
        }
    }

    private static async Task<WatchResponse> CreateAsync(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> watch)
    {
        var create = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }, Cancelled);
        Assert.True(await watch.ResponseStream.MoveNext(Cancelled));
        return watch.ResponseStream.Current;
    }
}
