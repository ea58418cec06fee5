namespace Coordination.Server.Metrics;

/// <summary>Keeps the load of a node during the last hour in memory. A timer adds the samples; any thread reads them.</summary>
internal sealed class NodeHistory : IAsyncDisposable
{
    public const int SamplesMax = 360;

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Func<NodeTotals> _read;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly Queue<NodeSample> _samples = new(SamplesMax);
    private readonly ITimer _timer;
    private (NodeTotals Totals, long Time) _last;
    private long _count;

    public NodeHistory(Func<NodeTotals> read, TimeProvider time)
    {
        _read = read;
        _time = time;
        Started = time.GetUtcNow();
        _last = (read(), time.GetTimestamp());
        _timer = time.CreateTimer(_ => Sample(), null, Interval, Interval);
    }

    /// <summary>Gets the time at which the history began.</summary>
    public DateTimeOffset Started { get; }

    /// <summary>Returns the newest samples, the oldest first, and the number of all samples since the start.</summary>
    public (NodeSample[] Samples, long Count) Read(int last)
    {
        lock (_gate)
        {
            return ([.. _samples.TakeLast(last)], _count);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Sample()
    {
        try
        {
            Add(_read(), _time.GetTimestamp());
        }
        catch (Exception)
        {
            // A replica was closed meanwhile, or there is no memory. An exception in a timer would end the process. The next sample
            // covers this interval too.
        }
    }

    private void Add(NodeTotals now, long time)
    {
        lock (_gate)
        {
            var (before, seconds) = (_last.Totals, _time.GetElapsedTime(_last.Time, time).TotalSeconds);
            if (seconds <= 0)
            {
                return;
            }

            // Totals decrease when a replica leaves this node.
            double Rate(long growth) => Math.Round(Math.Max(0, growth) / seconds, 1);
            double? latency = now.Calls > before.Calls
                ? Math.Round(_time.GetElapsedTime(before.CallTime, now.CallTime).TotalMilliseconds / (now.Calls - before.Calls), 2)
                : null;
            if (_samples.Count == SamplesMax)
            {
                _samples.Dequeue();
            }

            _samples.Enqueue(new NodeSample(Rate(now.Writes - before.Writes), Rate(now.Reads - before.Reads), latency, now.SizeBytes));
            _last = (now, time);
            _count++;
        }
    }
}
