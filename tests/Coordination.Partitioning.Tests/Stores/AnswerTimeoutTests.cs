using Coordination.Partitioning.Stores;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Partitioning.Tests.Stores;

public sealed class AnswerTimeoutTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void Only_time_without_progress_counts(int seconds)
    {
        var (time, second, progress) = (new FakeTimeProvider(), TimeSpan.FromSeconds(1), 0L);
        using var timeout = new AnswerTimeout(second, () => progress, time);
        while (progress < seconds)
        {
            progress++;
            time.Advance(second);
        }

        Assert.False(timeout.Token.IsCancellationRequested);
        time.Advance(second);
        Assert.True(timeout.Token.IsCancellationRequested);
    }
}
