using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Coordination.Server.Tests.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Tests how a new member finds its identity, with members that answer with these lists.</summary>
public sealed class ClusterJoinTests
{
    private const string OwnUrl = "http://127.0.0.1:2382";
    private const string Other = """{"id":1,"name":"n1","peerURLs":["http://127.0.0.1:2380"],"clientURLs":["http://127.0.0.1:2379"]}""";
    private const string NotAdded = $"[{Other}]";
    private const string HasRun = $$"""[{{Other}},{"id":2,"name":"n3","peerURLs":["{{OwnUrl}}"],"clientURLs":["http://127.0.0.1:2381"]}]""";
    private const string AddedBefore = $$"""[{{Other}},{"id":2,"name":"","peerURLs":["{{OwnUrl}}"],"clientURLs":[]}]""";
    private const string Added = $$"""[{{Other}},{"id":3,"name":"","peerURLs":["{{OwnUrl}}"],"clientURLs":[]}]""";
    private const string NotAddedError =
        $"has no member with the peer URL {OwnUrl}. Add this member first: etcdctl member add NAME --peer-urls={OwnUrl}";

    private const string HasRunError = "Member 2 has run before";

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(NotAdded), InlineData(HasRun)]
    public async Task A_member_without_a_leader_may_learn_of_the_new_one_later(string outdated)
    {
        var began = _time.GetTimestamp();
        await using var member = await StartAsync(() => _time.GetElapsedTime(began) < ClusterJoin.Patience * 0.9 ? outdated : Added);

        var identity = await JoinAsync(member);

        Assert.Equal((7ul, 3ul, true), (identity.ClusterId, identity.MemberId, identity.HasJoined));
    }

    [Theory, InlineData(NotAdded), InlineData(HasRun), InlineData(AddedBefore)]
    public async Task A_confirmed_list_overrules_an_outdated_one(string outdated)
    {
        await using var lagging = await StartAsync(() => outdated);
        await using var current = await StartAsync(static () => Added, isConfirmed: true);

        Assert.Equal(3ul, (await JoinAsync(lagging, current)).MemberId);
    }

    [Theory]
    [InlineData(NotAdded, NotAddedError, true), InlineData(HasRun, HasRunError, true)]
    [InlineData(NotAdded, NotAddedError, false), InlineData(HasRun, HasRunError, false)]
    public async Task Only_a_confirmed_list_refuses_a_member_before_the_time_limit(string list, string error, bool isConfirmed)
    {
        var began = _time.GetTimestamp();
        await using var member = await StartAsync(() => list, isConfirmed);

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => JoinAsync(member));

        Assert.Contains(error, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(isConfirmed, _time.GetElapsedTime(began) < ClusterJoin.Patience);
        Assert.Equal(!isConfirmed, refusal.Message.Contains("may be outdated", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_may_start_a_moment_before_it_is_added()
    {
        var answers = 0;
        await using var member = await StartAsync(() => ++answers < 3 ? NotAdded : Added, isConfirmed: true);

        Assert.Equal(3ul, (await JoinAsync(member)).MemberId);
    }

    [Fact]
    public async Task Unconfirmed_lists_with_different_ids_need_a_majority()
    {
        const string Others = $$"""
            {{Other}},{"id":4,"peerURLs":[],"name":"b","clientURLs":["http://b:1"]},
            {"id":5,"peerURLs":[],"name":"c","clientURLs":["http://c:1"]}
            """;
        await using var lagging = await StartAsync(static () => AddedBefore.Replace(Other, Others, StringComparison.Ordinal));
        await using var current = await StartAsync(static () => Added.Replace(Other, Others, StringComparison.Ordinal));
        await using var third = await StartAsync(static () => Added.Replace(Other, Others, StringComparison.Ordinal));

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => JoinAsync(lagging, current));

        Assert.Matches("has the id 2 for this member; .* has the id 3 for this member", refusal.Message);
        Assert.Equal(3ul, (await JoinAsync(lagging, current, third)).MemberId);
    }

    [Fact]
    public async Task A_member_that_was_added_with_another_url_is_shown_that_url()
    {
        const string Named = "http://node3.test:2382";
        await using var member = await StartAsync(static () => Added.Replace(OwnUrl, Named, StringComparison.Ordinal), isConfirmed: true);

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => JoinAsync(member));

        Assert.Contains($"It waits for new members at {Named}. If this member is one of them", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Each request takes a second on the new member's clock.</summary>
    private async Task<WebApplication> StartAsync(Func<string> answer, bool isConfirmed = false)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var member = builder.Build();
        member.Urls.Add("http://127.0.0.1:0");
        member.MapGet(MemberEndpoints.Path, context =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            context.Response.Headers[MemberEndpoints.ClusterHeader] = MemberEndpoints.DescribeCluster(7);
            context.Response.Headers[MemberEndpoints.ConfirmedHeader] = isConfirmed ? "true" : null;
            return context.Response.WriteAsync(answer());
        });
        await member.StartAsync(Token);
        return member;
    }

    private Task<StoredIdentity> JoinAsync(params WebApplication[] members)
    {
        var options = Configurations.Run(
            "--name=n3", $"--initial-advertise-peer-urls={OwnUrl}", $"--listen-peer-urls={OwnUrl}", "--initial-cluster-state=existing",
            $"--initial-cluster={string.Concat(members.Select(static (member, i) => $"m{i + 1}={member.Urls.Single()},"))}n3={OwnUrl}");
        var reader = new MemberListReader(tls: null).WithLongestTimeout();
        return new ClusterJoin(options, reader, new WithoutPauses(_time), NullLogger<ClusterJoin>.Instance).FindIdentityAsync(Token);
    }

    private sealed class WithoutPauses(TimeProvider clock) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
