namespace Coordination.Proxy;

/// <summary>The requests of each minute of the last hour, also while no console shows them. Any thread.</summary>
internal sealed class RequestHistory : IDisposable
{
    public const int MinutesMax = 60;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly OutcomeWindow _minutes = new(MinutesMax);
    private readonly ITimer _timer;

    public RequestHistory(TimeProvider time) => _timer = time.CreateTimer(_ => _minutes.EndSlice(), null, Minute, Minute);

    public void Count(CallOutcome outcome) => _minutes.Count(outcome);

    /// <summary>Returns the minutes that have ended, the oldest first.</summary>
    public (long Requests, long Errors)[] Read() => [.. _minutes.Slices.Reverse().Select(static one => (one.Requests, one.Errors))];

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();
}
