namespace Coordination.Proxy;

/// <summary>Counts the requests of each minute of the last hour, also while no console shows them. Any thread.</summary>
internal sealed class RequestHistory : IDisposable
{
    public const int MinutesMax = 60;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Queue<(long Requests, long Errors)> _minutes = new(MinutesMax);
    private readonly ITimer _timer;
    private long _requests;
    private long _errors;

    public RequestHistory(TimeProvider time)
    {
        _timer = time.CreateTimer(_ => EndMinute(), null, Minute, Minute);
    }

    public void Count(int status)
    {
        Interlocked.Increment(ref _requests);
        if (status >= StatusCodes.Status500InternalServerError)
        {
            Interlocked.Increment(ref _errors);
        }
    }

    /// <summary>Returns the minutes that have ended, the oldest first.</summary>
    public (long Requests, long Errors)[] Read()
    {
        lock (_gate)
        {
            return [.. _minutes];
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void EndMinute()
    {
        lock (_gate)
        {
            if (_minutes.Count == MinutesMax)
            {
                _minutes.Dequeue();
            }

            _minutes.Enqueue((Interlocked.Exchange(ref _requests, 0), Interlocked.Exchange(ref _errors, 0)));
        }
    }
}
