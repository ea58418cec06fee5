using System.Collections.Concurrent;

namespace Coordination.Proxy;

/// <summary>
/// Measures the requests of the last <see cref="ReadingsMax"/> readings by service and instance. It counts only between <see cref="Start"/>
/// and <see cref="Stop"/>. Any thread counts; one caller reads.
/// </summary>
internal sealed class RequestWindow(TimeProvider time)
{
    public const int ReadingsMax = 5;

    private readonly Queue<(long Time, Dictionary<RequestReceiver, RequestFigures> Totals)> _readings = [];
    private volatile ConcurrentDictionary<RequestReceiver, RequestCounts>? _counts;

    public void Start() => _counts = new ConcurrentDictionary<RequestReceiver, RequestCounts>();

    public void Stop()
    {
        _counts = null;
        _readings.Clear();
    }

    public void Count(string service, string? instance, int status, TimeSpan elapsed) =>
        _counts?.GetOrAdd(new RequestReceiver(service, instance), static _ => new RequestCounts()).Count(status, elapsed);

    /// <summary>Returns the requests since the oldest reading, and the time since then.</summary>
    public (TimeSpan Time, IReadOnlyDictionary<RequestReceiver, RequestFigures> Figures) Read()
    {
        var now = time.GetTimestamp();
        var totals = (_counts ?? []).ToDictionary(static entry => entry.Key, static entry => entry.Value.Read());
        _readings.Enqueue((now, totals));
        if (_readings.Count > ReadingsMax + 1)
        {
            _readings.Dequeue();
        }

        var (begin, earlier) = _readings.Peek();
        var figures = totals.ToDictionary(
            static entry => entry.Key, entry => entry.Value.Since(earlier.GetValueOrDefault(entry.Key, RequestFigures.None)));
        foreach (var (idle, _) in figures.Where(entry => _readings.Count > ReadingsMax && entry.Value.Requests == 0))
        {
            Forget(idle);
        }

        return (time.GetElapsedTime(begin, now), figures);
    }

    /// <summary>Frees the counters of an instance, which may be gone. A request that ends at this moment is not counted.</summary>
    private void Forget(RequestReceiver receiver)
    {
        _counts?.TryRemove(receiver, out _);
        foreach (var reading in _readings)
        {
            reading.Totals.Remove(receiver);
        }
    }
}

/// <summary>What got a request.</summary>
/// <param name="Service">The service.</param>
/// <param name="Instance">The instance of the last attempt; null if the proxy responded without one.</param>
internal readonly record struct RequestReceiver(string Service, string? Instance);
