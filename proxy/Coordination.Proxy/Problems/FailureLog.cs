using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>Logs each failing service at most once a minute, and its recovery. One thread.</summary>
internal sealed partial class FailureLog(ILogger logger, TimeProvider time)
{
    private readonly LogThrottle _throttle = new(logger, time);
    private readonly Dictionary<string, (long At, bool IsFailing)> _logged = [];

    /// <summary>Logs what has changed.</summary>
    /// <param name="failing">All services that fail now.</param>
    public void Write(IReadOnlyList<FailingService> failing)
    {
        var names = failing.Select(static one => one.Service).ToHashSet();
        foreach (var (service, (at, isFailing)) in _logged.ToList())
        {
            if (isFailing && !names.Contains(service))
            {
                Log.Recovered(logger, service);
                _logged[service] = (at, IsFailing: false);
            }

            if (time.GetElapsedTime(at) >= LogThrottle.Interval)
            {
                _logged.Remove(service);
            }
        }

        foreach (var one in failing.Where(one => !_logged.ContainsKey(one.Service) && _throttle.Allows()))
        {
            _logged[one.Service] = (time.GetTimestamp(), IsFailing: true);
            Log.Failing(logger, one.Errors, one.Requests, one.Service, one.Cause);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7075, Level = LogLevel.Warning,
            Message = "{Errors} of {Requests} recent requests for {Service} failed; the last one got {Cause}")]
        public static partial void Failing(ILogger logger, long errors, long requests, string service, string? cause);

        [LoggerMessage(EventId = 7076, Level = LogLevel.Information, Message = "requests for {Service} no longer fail")]
        public static partial void Recovered(ILogger logger, string service);
    }
}
