using Coordination.Replication.Directories;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Tests.Restoring;

public sealed class RestoreNoticeTests
{
    [Theory]
    [InlineData(100, 0xa, true)]
    [InlineData(100, 0xb, false)]
    [InlineData(50, 0xa, false)]
    [InlineData(10, 0xa, false)]
    public void Only_a_later_incarnation_that_replaces_a_current_member_stops_a_member(ulong term, ulong replaced, bool stops)
    {
        var notice = RestoreNotice.Parse(new RestoreNotice(7, term, [0xc, replaced]).ToString());

        var found = notice!.FindReplaced(new Incarnation(3, Term: 50, Source: 1), [new(0xa, "a", ["https://a.test:2380"], [])]);

        Assert.Equal(stops, found is not null);
    }

    [Fact]
    public void A_request_without_the_header_has_no_notice() => Assert.Null(RestoreNotice.Parse(""));
}
