using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Discovery.Tests;

public sealed class SlowRepliesTests
{
    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public async Task Only_slow_replies_wait_for_each_other(int milliseconds, bool waits)
    {
        var time = new FakeTimeProvider();
        var replies = new SlowReplies(threads: 1, time);
        using var left = new CancellationTokenSource();
        await replies.CreateAsync(new DefaultHttpContext(), Create);

        // The second client leaves while the first reply is created. That only cancels a request that waits.
        var second = await replies.CreateAsync(new DefaultHttpContext(), () =>
        {
            var reply = replies.CreateAsync(new DefaultHttpContext { RequestAborted = left.Token }, Create).AsTask();
            left.CancelAfter(TimeSpan.Zero);
            SpinWait.SpinUntil(() => reply.IsCompleted);
            Create();
            return reply;
        });

        Assert.Equal(waits, second.IsCanceled);
        Assert.Equal("reply", await replies.CreateAsync(new DefaultHttpContext(), Create));

        string Create()
        {
            time.Advance(TimeSpan.FromMilliseconds(milliseconds));
            return "reply";
        }
    }
}
