using Coordination.Transport.Links;

namespace Coordination.Transport.Tests.Links;

public sealed class FrameCountsTests
{
    private readonly FrameCounts _counts = new();

    [Fact]
    public void Frames_that_do_not_arrive_between_two_checks_are_lost()
    {
        _counts.OnReading();

        Assert.Equal([false, true], Check(2, writtenByPeer: 1));
    }

    [Fact]
    public void Frames_that_arrive_late_are_not_lost()
    {
        _counts.OnReading();
        Assert.False(_counts.HasLost(writtenByPeer: 1));

        ReadFrame();
        _counts.OnReading();

        Assert.False(_counts.HasLost(writtenByPeer: 2));
    }

    [Fact]
    public void An_idle_connection_has_lost_nothing()
    {
        ReadFrame();
        _counts.OnReading();

        Assert.DoesNotContain(true, Check(10, writtenByPeer: 1));
        Assert.DoesNotContain(true, Check(10, writtenByPeer: null));
    }

    /// <summary>For example because its disk is slow. A new connection would not help.</summary>
    [Fact]
    public void A_receiver_that_processes_a_frame_has_lost_nothing()
    {
        ReadFrame();

        Assert.DoesNotContain(true, Check(10, writtenByPeer: 100));
    }

    [Fact]
    public void The_rest_of_a_frame_can_be_lost_without_the_peers_count()
    {
        _counts.OnReading();
        _counts.OnPart(20);

        Assert.Equal([false, true], Check(2, writtenByPeer: null));
    }

    [Fact]
    public void A_large_frame_can_take_long()
    {
        _counts.OnReading();
        for (var i = 0; i < 10; i++)
        {
            _counts.OnPart(100_000);
            Assert.False(_counts.HasLost(writtenByPeer: 1));
        }
    }

    [Theory]
    [InlineData(1_000_000, false)]
    [InlineData(50_000, true)]
    public void A_slow_frame_is_lost_only_if_it_is_longer_than_what_the_peer_has_written(long bytesByPeer, bool isLost)
    {
        _counts.OnHeader(1_000_000);
        _counts.OnPart(2_000);
        Assert.False(_counts.HasLost(1, bytesByPeer));

        _counts.OnPart(2_000);

        Assert.Equal(isLost, _counts.HasLost(1, bytesByPeer));
        Assert.Equal([isLost, isLost, true], Enumerable.Range(0, 3).Select(_ => _counts.HasLost(1, bytesByPeer)).ToArray());
    }

    [Fact]
    public void A_connection_is_congested_only_while_a_frame_keeps_arriving()
    {
        _counts.OnPart(2_000);
        Assert.False(_counts.PollCongestion());
        _counts.OnPart(2_000);
        Assert.True(_counts.PollCongestion());
        Assert.False(_counts.PollCongestion());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Frames_are_slow_if_hardly_any_completes_between_two_polls(int frames, bool areSlow)
    {
        _counts.OnPart(2_000);
        Assert.False(_counts.PollSlowFrames());
        Enumerable.Range(0, frames).ToList().ForEach(_ => ReadFrame());
        _counts.OnPart(2_000);
        Assert.Equal(areSlow, _counts.PollSlowFrames());
        _counts.OnRead();
        Assert.False(_counts.PollSlowFrames());
    }

    private bool[] Check(int times, long? writtenByPeer) =>
        [.. Enumerable.Range(0, times).Select(_ => _counts.HasLost(writtenByPeer))];

    private void ReadFrame()
    {
        _counts.OnReading();
        _counts.OnPart(20);
        _counts.OnRead();
    }
}
