using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>
/// The recent requests for one service. The window has the last <see cref="ReadingsMin"/> readings. With little traffic it reaches further
/// back, so that a few errors do not decide, and a rarely used service is still judged. Any thread counts; one caller reads.
/// </summary>
internal sealed class ErrorWindow
{
    public const int ReadingsMin = 5;
    public const int ReadingsMax = 100;
    public const int RequestsMin = 50;
    public const int ErrorsMin = 3;

    /// <summary>The successes and errors of each reading, the newest first.</summary>
    private readonly List<(long Successes, long Errors)> _readings = [];
    private long _successes;
    private long _errors;
    private volatile string? _cause;

    /// <summary>Gets a value that indicates whether the window has no errors, as of the last reading.</summary>
    public bool IsClean { get; private set; }

    public void CountSuccess() => Interlocked.Increment(ref _successes);

    public void CountError(string cause)
    {
        _cause = cause;
        Interlocked.Increment(ref _errors);
    }

    /// <summary>Ends a reading. Returns the figures if the service fails; otherwise null.</summary>
    public FailingService? Read(string service)
    {
        _readings.Insert(0, (Interlocked.Exchange(ref _successes, 0), Interlocked.Exchange(ref _errors, 0)));
        var (count, requests, errors) = (0, 0L, 0L);
        for (; count < Math.Min(_readings.Count, ReadingsMax) && (count < ReadingsMin || requests < RequestsMin); count++)
        {
            requests += _readings[count].Successes + _readings[count].Errors;
            errors += _readings[count].Errors;
        }

        _readings.RemoveRange(count, _readings.Count - count);
        IsClean = errors == 0;

        // The first reading begins with an error and can be very short, so its share says little.
        return count > 1 && errors >= ErrorsMin && ProxyRules.IsFailing(requests, errors)
            ? new FailingService(service, requests, errors, _cause)
            : null;
    }
}
