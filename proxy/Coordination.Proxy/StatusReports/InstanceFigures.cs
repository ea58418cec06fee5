using System.Collections.Concurrent;

namespace Coordination.Proxy;

/// <summary>
/// The console's figures: the requests of the last <see cref="ReadingsMax"/> readings by service and instance. It counts only between
/// <see cref="Start"/> and <see cref="Stop"/>. Any thread counts; one caller reads.
/// </summary>
internal sealed class InstanceFigures(TimeProvider time)
{
    public const int ReadingsMax = 5;

    /// <summary>The upper limits of the durations in milliseconds. The last one also has all longer requests.</summary>
    public static readonly int[] Limits =
    [
        1, 2, 3, 5, 7, 10, 15, 20, 30, 50, 70, 100, 150, 200, 300, 500, 700,
        1_000, 1_500, 2_000, 3_000, 5_000, 7_000, 10_000, 20_000, 30_000, 60_000,
    ];

    private readonly Queue<long> _readingTimes = [];
    private volatile ConcurrentDictionary<RequestReceiver, OutcomeWindow>? _windows;

    public void Start() => _windows = new ConcurrentDictionary<RequestReceiver, OutcomeWindow>();

    public void Stop()
    {
        _windows = null;
        _readingTimes.Clear();
    }

    public void Count(string service, string? instance, CallOutcome outcome, TimeSpan elapsed) => _windows?
        .GetOrAdd(new RequestReceiver(service, instance), static _ => new OutcomeWindow(ReadingsMax, Limits.Length))
        .Count(outcome, FindBucket(elapsed));

    /// <summary>Returns the requests since the oldest reading, and the time since then.</summary>
    public (TimeSpan Time, IReadOnlyDictionary<RequestReceiver, OutcomeCounts> Figures) Read()
    {
        var (now, windows) = (time.GetTimestamp(), _windows ?? []);
        _readingTimes.Enqueue(now);
        if (_readingTimes.Count > ReadingsMax + 1)
        {
            _readingTimes.Dequeue();
        }

        Dictionary<RequestReceiver, OutcomeCounts> figures = [];
        foreach (var (receiver, window) in windows)
        {
            // The requests before the first reading have no time to relate them to.
            window.EndSlice();
            window.Keep(_readingTimes.Count - 1);
            figures[receiver] = OutcomeCounts.Sum(window.Slices);

            // An idle instance may be gone. A request that ends at this moment is not counted.
            if (figures[receiver].Requests == 0)
            {
                windows.TryRemove(receiver, out _);
            }
        }

        return (time.GetElapsedTime(_readingTimes.Peek(), now), figures);
    }

    private static int FindBucket(TimeSpan elapsed)
    {
        var place = Array.BinarySearch(Limits, (int)Math.Clamp(Math.Ceiling(elapsed.TotalMilliseconds), 1, Limits[^1]));
        return place < 0 ? ~place : place;
    }
}

/// <summary>What got a request.</summary>
/// <param name="Service">The service.</param>
/// <param name="Instance">The instance of the last attempt; null if the proxy responded without one.</param>
internal readonly record struct RequestReceiver(string Service, string? Instance);
