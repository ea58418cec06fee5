using System.Diagnostics.Metrics;
using System.Text;
using Coordination.Api.Recipes;
using Coordination.Client;
using Coordination.Formats;
using Coordination.Recipes;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Mvcc;
using Microsoft.Extensions.Logging.Abstractions;
using KeyRange = Coordination.StateMachine.Mvcc.Index.KeyRange;
using KeyValue = Coordination.Client.KeyValue;

namespace Coordination.Server.Metrics;

/// <summary>
/// Counts failing services and jobs for the alerts, by the rules of the doctor. Each member counts in the partitions that it leads. The
/// metrics need no user, so they have no names of services or jobs. Any thread.
/// </summary>
internal sealed class WorkloadMetrics(PartitionHost store, TimeProvider time)
{
    private const int PartKeysMax = 1_000;
    private const int PartBytesMax = 1 << 20;
    private const int JobBytesMax = 16 << 20;

    /// <summary>The memory of a key's objects, without its name and value.</summary>
    private const int KeyBytes = 200;

    /// <summary>A count is reused for this many times its duration, so that scrapes of a large registry stay cheap.</summary>
    private const int ReuseFactor = 50;

    private static readonly TimeSpan ReuseMin = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly InstanceReader _reader = new(ServiceRegistry.PrefixDefault, NullLogger.Instance);
    private Dictionary<Problem, int> _counts = [];
    private (long At, TimeSpan Reuse) _counted;

    public void Observe(Meter meter)
    {
        meter.CreateObservableGauge(
            "coordination_services_without_instance", () => Count(Problem.ServiceHasNoInstance), null,
            "Services of which no registered instance accepts work, in the partitions that this member leads.");
        meter.CreateObservableGauge(
            "coordination_services_without_leader", () => Count(Problem.ServiceHasNoLeader), null,
            "Services with an election but no healthy leader, in the partitions that this member leads.");
        meter.CreateObservableGauge(
            "coordination_jobs_failing", () => Count(Problem.JobFails), null,
            "Scheduled jobs whose last run failed, in the partitions that this member leads.");
    }

    private static IEnumerable<KeyValue> Scan(StoreView view, string prefix)
    {
        var (range, after) = (KeyRange.OfPrefix(Encoding.UTF8.GetBytes(prefix)), ReadOnlyMemory<byte>.Empty);
        while (view.ReadPart(range, view.Revision, after.Span, PartKeysMax, PartBytesMax) is [.., var last] part)
        {
            foreach (var key in part.Where(key => view.Ownership.Owns(key.Key.Span)))
            {
                yield return new KeyValue(
                    key.Key.ToArray(), key.Value.ToArray(), key.CreateRevision, 0, key.Version, new LeaseId(key.Lease));
            }

            after = last.Key;
        }
    }

    private int Count(Problem problem)
    {
        lock (_lock)
        {
            if (_counted == default || time.GetElapsedTime(_counted.At) >= _counted.Reuse)
            {
                var start = time.GetTimestamp();
                _counts = store.Partitions.Where(static replica => replica.IsLeader).SelectMany(replica => FindProblems(replica.View))
                    .CountBy(static found => found).ToDictionary();
                _counted = (time.GetTimestamp(), ReuseMin + (time.GetElapsedTime(start) * ReuseFactor));
            }

            return _counts.GetValueOrDefault(problem);
        }
    }

    private IEnumerable<Problem> FindProblems(StoreView view)
    {
        var registrations =
            from key in Scan(view, ServiceRegistry.PrefixDefault)
            let read = _reader.Read(key)
            let service = read.Instance?.Service ?? read.Unreadable?.Service
            where service is not null
            select (service, read.Instance);
        var bytes = 0L;
        StoredKey[] jobs =
        [
            .. Scan(view, JobRun.Prefix)
                .TakeWhile(key => (bytes += key.Key.Bytes.Length + key.Value.Bytes.Length + KeyBytes) < JobBytesMax)
                .Select(static key => new StoredKey(key.Key.ToString(), key.Value.Bytes.ToArray(), 0, 0, 0)),
        ];
        var services = ServiceSummaries.Of(registrations).ToList();
        var expected = Scan(view, ExpectedKeys.Default.Services).Take(ExpectedKeys.ServicesMax)
            .Select(static key => new StoredKey(key.Key.ToString(), key.Value.Bytes.ToArray(), 0, 0, 0));
        return services.Select(static service => service.Problem).OfType<Problem>()
            .Concat(WorkloadState.FindLost(expected, services).Select(static _ => Problem.ServiceHasNoInstance))
            .Concat(StoredJob.Group(jobs).Where(static job => job.Failures.Count > 0).Select(static _ => Problem.JobFails));
    }
}
