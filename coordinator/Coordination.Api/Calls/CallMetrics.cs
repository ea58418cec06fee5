using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Api.Calls;

/// <summary>
/// The calls of all methods as metrics, under the names that etcd's have. The instruments are observed: a call only counts in its method's
/// <see cref="MethodCounters"/>.
/// </summary>
internal sealed class CallMetrics
{
    public const string MeterName = "Coordination.Server.Grpc";

    private static readonly StatusCode[] Codes = Enum.GetValues<StatusCode>();

    private readonly ConcurrentQueue<MethodCounters> _methods = new();

    private readonly Histogram<double>? _times;

    /// <summary>Registers the instruments.</summary>
    /// <param name="meters">Creates the meter.</param>
    /// <param name="options">Tells whether to measure how long calls take.</param>
    public CallMetrics(IMeterFactory meters, EtcdServiceOptions options)
    {
        var meter = meters.Create(MeterName);
        meter.CreateObservableCounter(
            "grpc_server_started_total", () => Observe(static method => method.Started), "{call}", "Calls that began.");
        meter.CreateObservableCounter(
            "grpc_server_msg_received_total", () => Observe(static method => method.Received), "{message}", "Messages received.");
        meter.CreateObservableCounter(
            "grpc_server_msg_sent_total", () => Observe(static method => method.Sent), "{message}", "Messages sent.");
        meter.CreateObservableCounter("grpc_server_handled_total", ObserveHandled, "{call}", "Calls that ended, by their status.");
        meter.CreateObservableCounter(
            "etcd_network_client_grpc_received_bytes_total", () => _methods.Sum(static method => method.ReceivedBytes), null,
            "Bytes of the messages that gRPC clients sent.");
        meter.CreateObservableCounter(
            "etcd_network_client_grpc_sent_bytes_total", () => _methods.Sum(static method => method.SentBytes), null,
            "Bytes of the messages that were sent to gRPC clients.");
        if (options.MeasuresCallDurations)
        {
            var buckets = new InstrumentAdvice<double> { HistogramBucketBoundaries = MetricBuckets.Seconds };
            _times = meter.CreateHistogram("grpc_server_handling_seconds", null, "How long calls took, in seconds.", null, buckets);
        }
    }

    /// <summary>Adds a method that is served from now on.</summary>
    public MethodCounters Add(string service, string name, MethodType type)
    {
        var counters = new MethodCounters(service, name, type, _times);
        _methods.Enqueue(counters);
        return counters;
    }

    /// <summary>How many calls of a method have succeeded.</summary>
    public long Succeeded(string service, string name) =>
        _methods.Where(method => method.Service == service && method.Method == name).Sum(method => method.Handled(StatusCode.OK));

    /// <summary>Returns the number of ended calls of some methods, and the sum of their <see cref="MethodCounters.Time"/>.</summary>
    public (long Calls, long Time) Ended(string service, IReadOnlyList<string> names)
    {
        var methods = _methods.Where(method => method.Service == service && names.Contains(method.Method)).ToList();
        return (methods.Sum(static method => Codes.Sum(method.Handled)), methods.Sum(static method => method.Time));
    }

    private IEnumerable<Measurement<long>> Observe(Func<MethodCounters, long> count) =>
        _methods.Select(method => new Measurement<long>(count(method), method.Tags));

    private IEnumerable<Measurement<long>> ObserveHandled() =>
        from method in _methods
        from code in Codes
        let count = method.Handled(code)
        where count > 0 || code == StatusCode.OK
        select new Measurement<long>(count, [.. method.Tags, new("grpc_code", NameOf(code))]);

    /// <summary>The one name that is spelled differently elsewhere.</summary>
    private static string NameOf(StatusCode code) => code == StatusCode.Cancelled ? "Canceled" : code.ToString();
}
