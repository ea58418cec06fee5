using Coordination.Api.Applications;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Applications;

public sealed class NewStreamsTests
{
    [Theory]
    [InlineData(99, 0)]
    [InlineData(100, 50)]
    public void Only_an_application_with_many_streams_waits_and_at_most_100_ms(int open, int waiting)
    {
        var time = new FakeTimeProvider();
        var pace = new NewStreams(time);

        var streams = Enumerable.Range(0, 1000).Select(_ => pace.WaitAsync(open)).ToList();

        Assert.Equal(waiting, streams.Count(static stream => !stream.IsCompleted));
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.All(streams, static stream => Assert.True(stream.IsCompletedSuccessfully));
    }
}
