using Coordination.Replication.Directories;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Tests.Restoring;

public sealed class RestoreNoticeTests
{
    private const string Peer = "https://bücher.test:2380";

    [Theory]
    [InlineData(100, Peer, true)]
    [InlineData(100, "https://copy.test:2380", false)]
    [InlineData(50, Peer, false)]
    [InlineData(10, Peer, false)]
    public void Only_a_later_incarnation_at_the_URL_of_a_peer_stops_a_member(ulong term, string url, bool stops)
    {
        var notice = RestoreNotice.Parse(new RestoreNotice(7, term, ["https://other.test:2380", url]).ToString());

        var replaced = notice!.FindReplacedUrl(new Incarnation(3, Term: 50, Source: 1), [new(1, "a", [Peer], [])]);

        Assert.Equal(stops ? Peer : null, replaced);
    }

    [Fact]
    public void A_request_without_the_header_has_no_notice() => Assert.Null(RestoreNotice.Parse(""));
}
