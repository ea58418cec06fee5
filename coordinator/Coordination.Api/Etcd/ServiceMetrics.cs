using System.Diagnostics.Metrics;

namespace Coordination.Api.Etcd;

/// <summary>The metrics of rare and long requests, with etcd's names. Thread-safe.</summary>
internal sealed class ServiceMetrics
{
    private readonly TimeProvider _time;
    private readonly Histogram<double> _defragmentations;
    private readonly Histogram<double> _hashes;
    private readonly Histogram<double> _revisionHashes;
    private readonly Histogram<double> _snapshots;
    private readonly Histogram<double> _leaseTtls;
    private int _defragmenting;
    private long _renewals;

    public ServiceMetrics(IMeterFactory meters, TimeProvider time)
    {
        _time = time;
        var meter = meters.Create(NodeMeter.Name);
        Histogram<double> Histogram(string name, string help, double first, int count) => meter.CreateHistogram(
            name, null, help, null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = [.. Enumerable.Range(0, count).Select(i => first * (1L << i))] });

        _defragmentations = Histogram("etcd_disk_backend_defrag_duration_seconds", "How long defragmentations took.", 0.1, 13);
        _hashes = Histogram("etcd_mvcc_hash_duration_seconds", "How long hashes of the store took.", 0.01, 15);
        _revisionHashes = Histogram("etcd_mvcc_hash_rev_duration_seconds", "How long hashes of a revision took.", 0.01, 15);
        _snapshots = Histogram("etcd_disk_backend_snapshot_duration_seconds", "How long it took to send snapshots to clients.", 0.01, 17);
        _leaseTtls = Histogram("etcd_debugging_lease_ttl_total", "TTLs of granted leases, in seconds.", 1, 24);
        meter.CreateObservableCounter(
            "etcd_debugging_lease_renewed_total", () => Volatile.Read(ref _renewals), null, "Leases renewed by clients of this member.");
        meter.CreateObservableGauge(
            "etcd_disk_defrag_inflight", () => Volatile.Read(ref _defragmenting), null, "Whether the store is being defragmented.");
    }

    /// <summary>Measures a defragmentation.</summary>
    public async Task DefragmentAsync(Func<Task> defragment)
    {
        Interlocked.Increment(ref _defragmenting);
        try
        {
            await MeasureAsync(_defragmentations, defragment).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _defragmenting);
        }
    }

    /// <summary>Measures the calculation of a hash: of a revision, or of the whole store.</summary>
    public Task HashAsync(bool isOfRevision, Func<Task> hash) => MeasureAsync(isOfRevision ? _revisionHashes : _hashes, hash);

    /// <summary>Measures the transfer of a snapshot.</summary>
    public Task SnapshotAsync(Func<Task> send) => MeasureAsync(_snapshots, send);

    public void OnLeaseGranted(long ttlSeconds) => _leaseTtls.Record(ttlSeconds);

    public void OnLeaseRenewed() => Interlocked.Increment(ref _renewals);

    private async Task MeasureAsync(Histogram<double> durations, Func<Task> work)
    {
        var began = _time.GetTimestamp();
        await work().ConfigureAwait(false);
        durations.Record(_time.GetElapsedTime(began).TotalSeconds);
    }
}
