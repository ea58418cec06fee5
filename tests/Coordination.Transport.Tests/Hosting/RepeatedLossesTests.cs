using Coordination.Transport.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Transport.Tests.Hosting;

public sealed class RepeatedLossesTests
{
    [Theory]
    [InlineData(5, 0, true)]
    [InlineData(5, 7, true)]
    [InlineData(5, 8, false)]
    [InlineData(60, 0, false)]
    public void Only_a_second_loss_within_a_minute_counts_and_only_for_some_seconds(int between, int since, bool continues)
    {
        var (time, peer) = (new FakeTimeProvider(), new MemberId(1));
        var losses = new RepeatedLosses(time);
        losses.OnLoss(peer);
        Assert.False(losses.Continue(peer));

        time.Advance(TimeSpan.FromSeconds(between));
        losses.OnLoss(peer);
        time.Advance(TimeSpan.FromSeconds(since));

        Assert.Equal(continues, losses.Continue(peer));
        Assert.False(losses.Continue(new MemberId(2)));
    }
}
