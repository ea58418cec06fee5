using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Store;

public sealed class StoreMembersTests : IDisposable
{
    private readonly StoreMembers _members;

    public StoreMembersTests()
    {
        var options = new CoordinationProxyOptions();
        options.Coordinators.Add(new Uri("http://seed:2379"));
        _members = new StoreMembers(Options.Create(options), NullLogger<StoreMembers>.Instance);
    }

    public void Dispose() => _members.Dispose();

    [Fact]
    public void A_configured_member_is_enough_to_start() => Assert.Equal("http://seed:2379", Choose()?.Name);

    [Fact]
    public void A_member_of_another_cluster_is_not_even_the_last_resort()
    {
        _members.RecordProbe(Member("http://seed:2379"), StoreProbe.OtherCluster);

        Assert.Null(Choose());
    }

    [Fact]
    public void Listed_members_are_preferred_over_configured_ones_and_rotate()
    {
        Learn("http://a:1", "http://b:1");

        Assert.Equal(["http://a:1", "http://b:1"], Enumerable.Range(0, 6).Select(_ => Choose()!.Name).Distinct().Order());
        Assert.Equal(["http://a:1", "http://b:1", "http://seed:2379"], _members.All.Select(member => member.Name));
    }

    [Fact]
    public void The_member_with_the_fewest_connections_gets_the_next_one()
    {
        Learn("http://a:1", "http://b:1", "http://c:1");
        Member("http://a:1").Connections.Add();
        Member("http://c:1").Connections.Add();

        Assert.Equal("http://b:1", Choose()?.Name);
    }

    [Fact]
    public void An_unreachable_member_is_skipped_until_a_probe_succeeds()
    {
        Learn("http://a:1", "http://b:1");
        Member("http://a:1").Report(isConnected: false);
        Assert.All(Enumerable.Range(0, 4), _ => Assert.Equal("http://b:1", Choose()?.Name));

        _members.RecordProbe(Member("http://a:1"), null);

        Assert.Contains("http://a:1", Enumerable.Range(0, 4).Select(_ => Choose()!.Name));
    }

    [Fact]
    public void Tried_members_are_not_selected_again_and_unhealthy_ones_are_the_last_resort()
    {
        Learn("http://a:1");
        Fail("http://a:1");
        Fail("http://seed:2379");

        var first = Choose()!;
        var second = Choose(first)!;

        Assert.Equal(["http://a:1", "http://seed:2379"], new[] { first.Name, second.Name });
        Assert.Null(Choose(first, second));
    }

    [Fact]
    public void Connections_to_a_failed_member_are_closed_if_another_one_is_healthy()
    {
        Learn("http://a:1", "http://b:1");
        var member = Member("http://a:1");
        member.Connections.Add();
        var gone = member.FailureToken;

        _members.RecordProbe(member, "silent.");
        _members.CloseUnhealthy();
        Assert.False(gone.IsCancellationRequested);

        _members.RecordProbe(member, "silent.");
        Fail("http://b:1");
        Fail("http://seed:2379");
        _members.CloseUnhealthy();
        Assert.False(gone.IsCancellationRequested);

        _members.RecordProbe(Member("http://b:1"), null);
        _members.CloseUnhealthy();
        Assert.True(gone.IsCancellationRequested);
        Assert.False(member.FailureToken.IsCancellationRequested);
    }

    [Fact]
    public void Connections_to_a_removed_member_are_closed()
    {
        Learn("http://a:1", "http://b:1");
        var gone = Member("http://a:1").FailureToken;

        Learn("http://b:1");

        Assert.True(gone.IsCancellationRequested);
        Assert.Equal("http://b:1", Choose()?.Name);
    }

    private void Learn(params string[] urls) => _members.UpdateList([.. urls.Select(url => new Uri(url))]);

    private StoreMember Member(string name) => _members.All.Single(member => member.Name == name);

    private void Fail(string name)
    {
        for (var i = 0; i < StoreMember.FailuresMax; i++)
        {
            _members.RecordProbe(Member(name), "silent.");
        }
    }

    private IRelayTarget? Choose(params IRelayTarget[] tried) => _members.Choose(IPAddress.Loopback, tried);
}
