using System.Collections.Concurrent;
using Coordination.Transport.Hosting;

namespace Coordination.Transport.Tests.Hosting;

public sealed class ReceivingThreadTests
{
    [Fact]
    public async Task Batches_arrive_while_an_earlier_delivery_hangs()
    {
        using var disk = new ManualResetEventSlim();
        var batches = new Queue<byte[]?>([[1], [2], [3], null]);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var delivered = new ConcurrentQueue<int>();
        var thread = new ReceivingThread(batches.Dequeue, batch =>
        {
            disk.Wait(begun.TrySetResult() ? Patience.Limit : TimeSpan.Zero);
            delivered.Enqueue(batch[0]);
        });
        var running = thread.RunAsync();
        await begun.Task.InTime();

        thread.ReplaceIfBlocked();
        thread.ReplaceIfBlocked();

        await running.InTime();
        disk.Set();
        await Eventually.Holds(() => delivered.Count == 3);
        Assert.Equal([2, 3, 1], delivered);
    }
}
