using System.Net;
using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Api.Tests.Json;

/// <summary>Tests sessions, locks and elections on one node. Each test has its own names.</summary>
public sealed class LockRoutesTests(LockRoutesTests.Node node) : IClassFixture<LockRoutesTests.Node>
{
    private const string Long = ""","wait":"300s" """;
    private const string Kept = ""","keep_position":true""";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private HttpApi Api => node.Api;

    [Fact]
    public async Task A_session_is_renewed_until_it_ends_and_then_refused_everywhere()
    {
        var session = await OpenAsync();
        var token = await AcquireAsync("ended", session);
        Assert.Equal("600s", (string)(await Api.DoAsync("POST", $"/v1/sessions/{session}/renew"))["ttl"]!);

        Assert.True((bool)(await Api.DoAsync("DELETE", $"/v1/sessions/{session}"))["ended"]!);

        Assert.False((bool)(await Api.DoAsync("DELETE", $"/v1/sessions/{session}"))["ended"]!);
        Assert.False(await ReleaseAsync("ended", session, token));
        Assert.Empty((await Api.DoAsync("GET", "/v1/locks/ended")).AsObject());
        await Api.RefuseAsync(HttpStatusCode.NotFound, 5, "POST", $"/v1/sessions/{session}/renew");
        await RefuseAsync(HttpStatusCode.NotFound, "ended", session);
        await AcquireAsync("ended", await OpenAsync());
        await RefuseAsync(HttpStatusCode.NotFound, "ended", session);
        await RefuseAsync(HttpStatusCode.NotFound, "ended", session, Long);
    }

    [Theory]
    [InlineData("/v1/locks/locks%2Fa/acquire")]
    [InlineData("/v1/elections/elections%2Fa/campaign")]
    public async Task A_full_name_is_refused(string route) => Assert.Contains(
        "which the server adds", await Api.RefuseAsync(HttpStatusCode.BadRequest, 3, "POST", route, Body(await OpenAsync())),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_failed_try_writes_nothing()
    {
        await using var api = await HttpApi.StartAsync();
        await using var held = await new DistributedMutex(api.Client.Root, "locks/try").AcquireAsync(Cancelled);
        var session = (string)(await api.DoAsync("POST", "/v1/sessions"))["lease_id"]!;

        // The holder describes itself once more, a second after it got the lock.
        await Eventually.Holds(async () => (await api.Client.KeyValues.GetAsync(held.Key, null, Cancelled)).KeyValue!.Version > 1);
        var before = (await api.Client.KeyValues.GetAsync("a", null, Cancelled)).Revision;

        Assert.Equal(
            "another session holds locks/try",
            await api.RefuseAsync(HttpStatusCode.Conflict, 10, "POST", "/v1/locks/try/acquire", Body(session)));
        Assert.Equal(before, (await api.Client.KeyValues.GetAsync("a", null, Cancelled)).Revision);
    }

    [Fact]
    public async Task A_retry_gets_the_same_token_and_a_late_release_leaves_a_later_acquisition()
    {
        var session = await OpenAsync();
        var first = await AcquireAsync("retry", session);
        Assert.Equal(first, await AcquireAsync("retry", session));
        Assert.True(await ReleaseAsync("retry", session, first));
        var second = await AcquireAsync("retry", session);

        Assert.False(await ReleaseAsync("retry", session, first));
        Assert.False(await ReleaseAsync("retry", await OpenAsync(), second));

        Assert.True(second > first);
        Assert.Equal(second, TokenOf(await Api.DoAsync("GET", "/v1/locks/retry")));
    }

    [Fact]
    public async Task A_wait_that_times_out_or_is_disconnected_leaves_nothing()
    {
        await AcquireAsync("left", await OpenAsync());
        var session = await OpenAsync();

        await RefuseAsync(HttpStatusCode.Conflict, "left", session, ""","wait":"0.2s" """);
        Assert.Single(await ReadQueueAsync("left"));

        await DisconnectAsync("left", session, Long, () => AwaitQueueAsync("left", 2));
        await AwaitQueueAsync("left", 1);
    }

    [Fact]
    public async Task A_kept_position_outlasts_timeouts_and_connections_until_a_call_gives_it_up()
    {
        var (holder, first, second, third) = (await OpenAsync(), await OpenAsync(), await OpenAsync(), await OpenAsync());
        var token = await AcquireAsync("kept", holder);
        await DisconnectAsync("kept", first, Long + Kept, () => AwaitQueueAsync("kept", 2));
        await RefuseAsync(HttpStatusCode.Conflict, "kept", second, Kept);
        await RefuseAsync(HttpStatusCode.Conflict, "kept", third, Kept);
        await RefuseAsync(HttpStatusCode.Conflict, "kept", first, ""","wait":"0.1s" """ + Kept);

        await RefuseAsync(HttpStatusCode.Conflict, "kept", second);

        Assert.Equal([holder, first, third], (await ReadQueueAsync("kept")).Select(static key => $"{key.Lease.Value}"));
        await ReleaseAsync("kept", holder, token);
        await AcquireAsync("kept", first);
    }

    [Fact]
    public async Task A_disconnected_wait_leaves_the_key_of_its_retry()
    {
        var (holder, session) = (await OpenAsync(), await OpenAsync());
        var token = await AcquireAsync("shared", holder);
        Task<long>? retry = null;
        await DisconnectAsync("shared", session, Long, async () =>
        {
            await AwaitQueueAsync("shared", 2);
            retry = AcquireAsync("shared", session, Long);
            await Eventually.Holds(async () => (await ReadQueueAsync("shared"))[1].Version == 2);
        });
        var position = (await ReadQueueAsync("shared"))[1].CreateRevision;

        await ReleaseAsync("shared", holder, token);

        Assert.Equal(position, await retry!);
        Assert.Equal(position, TokenOf(await Api.DoAsync("GET", "/v1/locks/shared")));
    }

    [Fact]
    public async Task A_waiter_whose_session_ends_does_not_get_the_lock()
    {
        var (holder, session) = (await OpenAsync(), await OpenAsync());
        var token = await AcquireAsync("gone", holder);
        var waiting = RefuseAsync(HttpStatusCode.NotFound, "gone", session, Long);
        await AwaitQueueAsync("gone", 2);

        await Api.DoAsync("DELETE", $"/v1/sessions/{session}");
        await ReleaseAsync("gone", holder, token);

        await waiting;
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("revoked")]
    public async Task A_waiting_read_returns_when_the_holder_changes(string name)
    {
        var session = await OpenAsync();
        var appeared = Api.DoAsync("GET", $"/v1/locks/{name}?wait=300s");
        var token = await AcquireAsync(name, session);
        var key = (string)(await appeared)["holder"]!["key"]!;
        var removed = Api.DoAsync("GET", $"/v1/locks/{name}?fencing_token={token}&wait=300s");
        Assert.Equal(token, TokenOf(await Api.DoAsync("GET", $"/v1/locks/{name}?fencing_token={token}&wait=0.2s")));
        Assert.False(removed.IsCompleted);

        await (name == "deleted"
            ? Api.Client.KeyValues.DeleteAsync(key, cancellationToken: Cancelled)
            : (Task)Api.DoAsync("DELETE", $"/v1/sessions/{session}"));

        Assert.Empty((await removed.WaitAsync(TimeSpan.FromMinutes(1), Cancelled)).AsObject());
    }

    [Fact]
    public async Task Nested_names_are_independent_locks_that_the_library_shares()
    {
        await AcquireAsync("nested%2Fa%20%3F", await OpenAsync());
        await AcquireAsync("nested", await OpenAsync());

        Assert.Null(await new DistributedMutex(Api.Client.Root, "locks/nested/a ?").TryAcquireAsync(cancellationToken: Cancelled));
        await RefuseAsync(HttpStatusCode.Conflict, "nested", await OpenAsync());
    }

    [Fact]
    public async Task A_leader_changes_its_value_and_resigns_for_a_candidate_of_the_library()
    {
        var session = await OpenAsync();
        var election = new Election(Api.Client.Root, "elections/orders");
        var token = TokenOf(await Api.DoAsync("POST", "/v1/elections/orders/campaign", Body(session, ""","value":"a" """)));
        var next = election.CampaignAsync("next", Cancelled);

        await Api.DoAsync("POST", "/v1/elections/orders/campaign", Body(session, ""","value":"b" """));

        var leader = await election.FindLeaderAsync(Cancelled);
        Assert.Equal(("b", token), (leader!.Proposal.ToString(), leader.FencingToken.Value));
        await Api.DoAsync("POST", "/v1/elections/orders/resign", Body(session, $",\"fencing_token\":{token}"));
        await using var leadership = await next;
        Assert.Equal("next", (string)(await Api.DoAsync("GET", "/v1/elections/orders"))["holder"]!["value"]!);
    }

    private static string Body(string session, string more = "") => $$"""{"lease_id":"{{session}}"{{more}}}""";

    private static long TokenOf(JsonNode answer) =>
        long.Parse((string)answer["holder"]!["fencing_token"]!, System.Globalization.CultureInfo.InvariantCulture);

    private async Task<string> OpenAsync() => (string)(await Api.DoAsync("POST", "/v1/sessions", """{"ttl":"600s"}"""))["lease_id"]!;

    private async Task<long> AcquireAsync(string name, string session, string more = "") =>
        TokenOf(await Api.DoAsync("POST", $"/v1/locks/{name}/acquire", Body(session, more)));

    private async Task RefuseAsync(HttpStatusCode expected, string name, string session, string more = "") =>
        Assert.Equal(expected, (await Api.AskAsync("POST", $"/v1/locks/{name}/acquire", Body(session, more))).Status);

    private async Task<bool> ReleaseAsync(string name, string session, long token) =>
        (bool)(await Api.DoAsync("POST", $"/v1/locks/{name}/release", Body(session, $",\"fencing_token\":{token}")))["released"]!;

    private async Task DisconnectAsync(string name, string session, string more, Func<Task> meanwhile)
    {
        using var connection = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var call = Api.SendAsync("POST", $"/v1/locks/{name}/acquire", Body(session, more), connection.Token);
        await meanwhile();
        await connection.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    private async Task<List<KeyValue>> ReadQueueAsync(string name) =>
    [
        .. (await Api.Client.KeyValues.GetRangeAsync(KeyRange.Prefix($"locks/{name}/"), cancellationToken: Cancelled)).KeyValues
            .OrderBy(static key => key.CreateRevision),
    ];

    private Task AwaitQueueAsync(string name, int length) => Eventually.Equal(length, async () => (await ReadQueueAsync(name)).Count);

    public sealed class Node : IAsyncLifetime
    {
        internal HttpApi Api { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Api = await HttpApi.StartAsync();

        public ValueTask DisposeAsync() => Api.DisposeAsync();
    }
}
