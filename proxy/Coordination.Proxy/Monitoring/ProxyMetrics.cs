using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Coordination.Metrics;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>The metrics of the proxy, on the meter <see cref="MeterName"/>. Any thread.</summary>
internal sealed class ProxyMetrics : IClusterChangeListener
{
    public const string MeterName = ProxyNames.Meter;
    public const string Service = "service";
    private const string Code = "code";

    /// <summary>All status codes as labels, to avoid an allocation for each request.</summary>
    private static readonly object[] Codes = [.. Enumerable.Range(0, 600).Select(static code => (object)code)];

    private readonly ConditionalWeakTable<ClusterState, PendingRequests> _pending = [];
    private readonly Counter<long> _requests;
    private readonly Counter<long> _hiddenFailures;
    private readonly Counter<long> _unrouted;
    private readonly Histogram<double> _durations;
    private readonly Counter<long> _retries;
    private readonly Counter<long> _ejections;
    private readonly Counter<long> _hedges;
    private readonly Counter<long> _refusals;
    private readonly Counter<long> _breaks;
    private readonly Counter<long> _mirrored;

    public ProxyMetrics(IMeterFactory meters, AppliedConfig applied, RegistryView registries)
    {
        var meter = meters.Create(MeterName);
        meter.CreateObservableCounter(
            "coordination_proxy_plans_applied_total", () => applied.Count, null, "Applied changes of routes and clusters.");
        meter.CreateObservableGauge(
            "coordination_proxy_kept_instances",
            () => registries.Registries.Select(status => new Measurement<int>(
                status.Kept.Count, new KeyValuePair<string, object?>("registry", status.Name))),
            null, "Healthy instances that are kept although their registry lost them.");
        _requests = meter.CreateCounter<long>("coordination_proxy_requests_total", null, "Completed requests.");
        _hiddenFailures = meter.CreateCounter<long>(
            "coordination_proxy_other_failures_total", null,
            "Failures without a 5xx status: gRPC server errors, aborted responses, hung requests, and failed TCP connections.");
        _unrouted = meter.CreateCounter<long>("coordination_proxy_unrouted_total", null, "Requests that reached no route.");
        meter.CreateObservableUpDownCounter("coordination_proxy_requests_under_way", ObservePending, null, "Pending requests.");
        _durations = meter.CreateHistogram(
            "coordination_proxy_request_duration_seconds", null, "Duration of requests with all attempts, to the last byte.", null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = MetricBuckets.Seconds });
        _retries = meter.CreateCounter<long>("coordination_proxy_retries_total", null, "Retried requests.");
        _ejections = meter.CreateCounter<long>(
            "coordination_proxy_ejections_total", null, "Instances that were ejected because requests to them failed.");
        _hedges = meter.CreateCounter<long>("coordination_proxy_hedges_total", null, "Requests that hedging sent to another instance.");
        _refusals = meter.CreateCounter<long>(
            "coordination_proxy_refusals_total", null,
            "Requests that the proxy rejected because of a rate, a concurrency limit, open circuits or access rules.");
        _breaks = meter.CreateCounter<long>("coordination_proxy_breaks_total", null, "Circuit breakers of instances that opened.");
        _mirrored = meter.CreateCounter<long>(
            "coordination_proxy_mirrored_total", null, "Requests to be mirrored, by result.");
    }

    /// <summary>
    /// Starts the counters of rare events at zero. Prometheus shows no increase for a counter that appears with its first event.
    /// </summary>
    public void OnClusterAdded(ClusterState cluster)
    {
        var label = new KeyValuePair<string, object?>(Service, cluster.ClusterId);
        _retries.Add(0, label);
        _hedges.Add(0, label);
        _ejections.Add(0, label);
        _breaks.Add(0, label);
    }

    /// <inheritdoc/>
    public void OnClusterChanged(ClusterState cluster)
    {
    }

    /// <inheritdoc/>
    public void OnClusterRemoved(ClusterState cluster) => GetPending(cluster).IsServiceRemoved = true;

    /// <summary>Returns the counter that a route keeps. An instrument would look up its series twice for each request.</summary>
    public PendingRequests GetPending(ClusterState cluster) => _pending.GetOrCreateValue(cluster);

    public void OnEnded(string service, int status, TimeSpan elapsed)
    {
        var label = new KeyValuePair<string, object?>(Service, service);
        _requests.Add(1, label, new KeyValuePair<string, object?>(Code, status < Codes.Length ? Codes[status] : status));
        _durations.Record(elapsed.TotalSeconds, label);
    }

    public void OnHiddenFailure(string service, HiddenFailure failure) => _hiddenFailures.Add(
        1, new KeyValuePair<string, object?>(Service, service), new KeyValuePair<string, object?>("kind", failure.Kind));

    public void OnUnrouted(int status) => _unrouted.Add(1, new KeyValuePair<string, object?>(Code, status));

    public void OnRetry(string service) => _retries.Add(1, new KeyValuePair<string, object?>(Service, service));

    public void OnHedged(string service) => _hedges.Add(1, new KeyValuePair<string, object?>(Service, service));

    public void OnRefused(string service, RefusalCause cause) => _refusals.Add(
        1, new KeyValuePair<string, object?>(Service, service), new KeyValuePair<string, object?>("cause", NameOf(cause)));

    public void OnBroken(string service) => _breaks.Add(1, new KeyValuePair<string, object?>(Service, service));

    public void OnMirrored(string service, MirrorOutcome outcome) => _mirrored.Add(
        1, new KeyValuePair<string, object?>(Service, service), new KeyValuePair<string, object?>("outcome", NameOf(outcome)));

    public void OnEjected(string service) => _ejections.Add(1, new KeyValuePair<string, object?>(Service, service));

    /// <summary>A service that was removed and added again can have pending requests in two clusters.</summary>
    private IEnumerable<Measurement<long>> ObservePending() =>
        from entry in _pending
        where !entry.Value.IsServiceRemoved || entry.Value.Count > 0
        group entry.Value.Count by entry.Key.Model.Config.ClusterId into service
        select new Measurement<long>(service.Sum(), new KeyValuePair<string, object?>(Service, service.Key));

    private static string NameOf(RefusalCause cause) => cause switch
    {
        RefusalCause.Rate => "rate",
        RefusalCause.Concurrency => "concurrency",
        RefusalCause.Access => "access",
        RefusalCause.AccessUnavailable => "access_unavailable",
        _ => "breaker",
    };

    private static string NameOf(MirrorOutcome outcome) => outcome switch
    {
        MirrorOutcome.Answered => "answered",
        MirrorOutcome.Failed => "failed",
        MirrorOutcome.NoInstance => "no_instance",
        MirrorOutcome.Busy => "busy",
        MirrorOutcome.TooLarge => "too_large",
        MirrorOutcome.Protected => "protected",
        _ => "incomplete",
    };
}
