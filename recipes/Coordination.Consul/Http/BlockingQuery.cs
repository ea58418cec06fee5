using Coordination.Discovery;
using Coordination.Programs;

namespace Coordination.Consul;

/// <summary>Runs a read with the parameters <c>index</c>, <c>hash</c> and <c>wait</c>. A waiting query has no thread.</summary>
internal static class BlockingQuery
{
    private static readonly TimeSpan WaitDefault = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(10);

    /// <summary>A longer wait is a mistake, and is refused instead of shortened.</summary>
    private static readonly TimeSpan WaitValidMax = TimeSpan.FromDays(1);

    /// <summary>Limits the woken queries in the queue of the thread pool. One change can wake thousands.</summary>
    private static readonly SemaphoreSlim Waking = new(8 * Environment.ProcessorCount);

    /// <summary>Returns the reply as soon as its index is greater than that of the request, or when the wait ends.</summary>
    /// <param name="request">The request.</param>
    /// <param name="changes">The source of changes.</param>
    /// <param name="concerns">Selects the keys that the reply depends on.</param>
    /// <param name="read">Returns the current index, and a function that creates the reply for it.</param>
    public static async Task<Reply> RunAsync(
        ConsulRequest request, ChangeTracker changes, Predicate<Key> concerns, Func<Task<(long Index, Func<Reply> Create)>> read)
    {
        var known = request.FindNumber("index") ?? 0;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(request.Aborted);
        limit.CancelAfter(ReadWait(request));
        long? first = null;
        while (true)
        {
            // Subscribes before the read, so that no change is between the two.
            using var subscription = changes.Subscribe(concerns);
            var (index, create) = await read();
            first ??= index;

            // The index of a client can be from Consul, or from before a restore. Then it is too high, and any change ends the wait.
            if (known == 0 || (ulong)index > known || index != first || limit.IsCancellationRequested)
            {
                var reply = await SlowReplies.Shared.CreateAsync(request.Http, create) with { Index = Math.Max(index, 1) };
                if (reply.ContentHash is null || reply.ContentHash != request.Find("hash") || limit.IsCancellationRequested)
                {
                    return reply;
                }
            }

            await subscription.Changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Waking.WaitAsync(request.Aborted);
            try
            {
                await Task.Yield();
            }
            finally
            {
                Waking.Release();
            }
        }
    }

    private static TimeSpan ReadWait(ConsulRequest request)
    {
        var wait = TimeSpan.Zero;
        if (request.Find("wait") is { Length: > 0 } text && (!GoDuration.TryParse(text, out wait) || wait > WaitValidMax))
        {
            throw ConsulException.BadRequest("Invalid wait time: use a duration of at most 10m, such as 30s");
        }

        return wait <= TimeSpan.Zero ? WaitDefault : wait < WaitMax ? wait : WaitMax;
    }
}
