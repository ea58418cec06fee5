using Coordination.Server.Compaction;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Compaction;

public sealed class RecentRevisionsTests
{
    [Fact]
    public void The_last_revision_before_a_pause_ages_during_the_pause()
    {
        var time = new FakeTimeProvider();
        var recent = new RecentRevisions(TimeSpan.FromMinutes(5), time);
        recent.Note(10);
        time.Advance(TimeSpan.FromSeconds(1));
        recent.Note(20);

        time.Advance(TimeSpan.FromMinutes(5));
        recent.Note(30);

        Assert.Equal(20, recent.Aged);
    }
}
