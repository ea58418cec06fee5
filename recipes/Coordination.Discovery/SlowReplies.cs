using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;

namespace Coordination.Discovery;

/// <summary>
/// Limits how many slow replies are created at the same time. One change can wake thousands of blocking queries for a large service, and
/// their replies would fill the thread pool. Paths take turns, and quick ones do not wait for slow ones. Thread-safe.
/// </summary>
/// <param name="threads">The limit.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores have no handles.")]
internal sealed class SlowReplies(int threads, TimeProvider time)
{
    private const int Slots = 256;

    private static readonly TimeSpan QuickMax = TimeSpan.FromMilliseconds(2);

    private readonly SemaphoreSlim _all = new(threads);

    /// <summary>Limits quick paths, too, because the first slow reply is only known when it is complete.</summary>
    private readonly SemaphoreSlim[] _paths = [.. Enumerable.Range(0, Slots).Select(_ => new SemaphoreSlim(2 * threads))];

    private readonly bool[] _isSlow = new bool[Slots];

    /// <summary>Gets the instance for the thread pool of this process. It uses half of the cores.</summary>
    public static SlowReplies Shared { get; } = new(Math.Max(1, Environment.ProcessorCount / 2), TimeProvider.System);

    /// <summary>Creates the reply to a request. It waits for its turn if the last reply for its path was slow.</summary>
    public async ValueTask<T> CreateAsync<T>(HttpContext http, Func<T> create)
    {
        var slot = http.Request.Path.GetHashCode() & (Slots - 1);
        await _paths[slot].WaitAsync(http.RequestAborted).ConfigureAwait(false);
        try
        {
            if (!Volatile.Read(ref _isSlow[slot]))
            {
                return Measure(slot, create);
            }

            await _all.WaitAsync(http.RequestAborted).ConfigureAwait(false);
            try
            {
                // Other work goes first, even with one core.
                await Task.Yield();
                return Measure(slot, create);
            }
            finally
            {
                _all.Release();
            }
        }
        finally
        {
            _paths[slot].Release();
        }
    }

    private T Measure<T>(int slot, Func<T> create)
    {
        var began = time.GetTimestamp();
        try
        {
            return create();
        }
        finally
        {
            Volatile.Write(ref _isSlow[slot], time.GetElapsedTime(began) > QuickMax);
        }
    }
}
