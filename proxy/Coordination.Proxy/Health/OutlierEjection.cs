using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Ejects an instance for a time when it does not respond to several requests in a row; see <see cref="AttemptOutcome"/>. When it returns,
/// the first failure ejects it again, for longer. Any thread.
/// </summary>
internal sealed class OutlierEjection(IDestinationHealthUpdater health, ReceivedReports reports, ProxyMetrics metrics, TimeProvider time)
{
    public const int FailuresDefault = 3;

    public static readonly TimeSpan TimeMin = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    private readonly ConditionalWeakTable<DestinationState, Streak> _streaks = [];

    /// <summary>Counts a response or a failure. If other proxies report the instance, one failure is enough.</summary>
    public void Count(ClusterState cluster, DestinationState destination, bool isFailed)
    {
        var limit = isFailed ? ClusterPolicy.Of(cluster.Model.Config).EjectAfter ?? FailuresDefault : 0;
        var isReported = isFailed && reports.Of(cluster.ClusterId, destination.DestinationId).Count > 0;
        if (_streaks.GetOrCreateValue(destination).Count(isFailed, limit, isReported, time) is { } length)
        {
            metrics.OnEjected(cluster.ClusterId);
            health.SetPassive(cluster, destination, DestinationHealth.Unhealthy, length);
        }
    }

    /// <summary>Resets an instance.</summary>
    public void Forget(DestinationState destination) => _streaks.Remove(destination);

    /// <summary>The consecutive failures of one instance.</summary>
    private sealed class Streak
    {
        private readonly Lock _lock = new();
        private int _failures;
        private int _ejections;
        private TimeSpan _length;
        private long _ejectedAt;

        /// <summary>Counts a request. Returns how long the instance is ejected; null if it is not.</summary>
        public TimeSpan? Count(bool isFailed, int limit, bool isReported, TimeProvider time)
        {
            if (!isFailed && Volatile.Read(ref _failures) == 0 && Volatile.Read(ref _ejections) == 0)
            {
                return null;
            }

            lock (_lock)
            {
                if (!isFailed)
                {
                    (_failures, _ejections) = (0, 0);
                    return null;
                }

                // Requests that were pending together when the instance was ejected count as one reason.
                var isOut = _ejections > 0 && time.GetElapsedTime(_ejectedAt) < _length;
                if (isOut || limit == 0 || (++_failures < limit && !isReported))
                {
                    return null;
                }

                // After the ejection, one more failure is enough.
                _failures = limit - 1;
                _length = Backoff.GetLimit(TimeMin, TimeMax, _ejections++);
                _ejectedAt = time.GetTimestamp();
                return _length;
            }
        }
    }
}
