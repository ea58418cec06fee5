using System.Diagnostics.Metrics;
using Coordination.Metrics;
using Coordination.Server.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Metrics;

public sealed class PrometheusExporterTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly PrometheusExporter _exporter;
    private readonly Meter _meter;

    public PrometheusExporterTests()
    {
        var meters = _services.GetRequiredService<IMeterFactory>();
        _exporter = new PrometheusExporter(meters, _time);
        _meter = meters.Create(NodeMetrics.MeterName);
    }

    [Fact]
    public void A_counter_is_the_sum_of_what_was_added()
    {
        var counter = _meter.CreateCounter<long>("etcd_things_total", null, "Things.");
        counter.Add(2);
        counter.Add(3);

        Assert.Equal("# HELP etcd_things_total Things.\n# TYPE etcd_things_total counter\netcd_things_total 5\n", Own());
    }

    [Fact]
    public void A_histogram_with_labels_has_no_series_without()
    {
        _meter.CreateHistogram<double>("etcd_took_seconds", null, "Took.").Record(1, new KeyValuePair<string, object?>("To", "a"));

        Assert.Contains("etcd_took_seconds_count{To=\"a\"} 1\n", Own(), StringComparison.Ordinal);
        Assert.DoesNotContain("etcd_took_seconds_count 0", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scrapes_during_an_export_share_the_next_one()
    {
        var exports = 0;
        List<Task<string>> later = [];
        _meter.CreateObservableGauge("etcd_exports", () =>
        {
            later.AddRange(Enumerable.Range(0, exports == 0 ? 100 : 0).Select(_ => _exporter.ScrapeAsync()));
            return ++exports;
        });

        Assert.Contains("etcd_exports 1\n", await _exporter.ScrapeAsync(), StringComparison.Ordinal);

        var shared = Assert.Single((await Task.WhenAll(later.ToArray())).Distinct());
        Assert.Contains("etcd_exports 2\n", shared, StringComparison.Ordinal);
    }

    [Fact]
    public void An_observed_value_is_as_it_is_now()
    {
        long value = 1;
        _meter.CreateObservableGauge("etcd_now", () => value, null, "Now.");
        Assert.EndsWith("etcd_now 1\n", Own(), StringComparison.Ordinal);

        value = 7;
        Assert.EndsWith("# TYPE etcd_now gauge\netcd_now 7\n", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_observed_set_of_labels_that_ends_is_gone()
    {
        List<Measurement<long>> all = [new(1, new KeyValuePair<string, object?>("name", "a"))];
        _meter.CreateObservableCounter("etcd_each_total", () => all, null, "Each.");
        Assert.EndsWith("etcd_each_total{name=\"a\"} 1\n", Own(), StringComparison.Ordinal);

        all[0] = new(2, new KeyValuePair<string, object?>("name", "b"));
        Assert.DoesNotContain("name=\"a\"", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_histogram_counts_what_is_at_most_each_bound()
    {
        var histogram = _meter.CreateHistogram(
            "etcd_took_seconds", null, "Took.", null, new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.1, 1] });
        histogram.Record(0.1);
        histogram.Record(0.5);
        histogram.Record(3);

        Assert.Equal(
            """
            # HELP etcd_took_seconds Took.
            # TYPE etcd_took_seconds histogram
            etcd_took_seconds_bucket{le="0.1"} 1
            etcd_took_seconds_bucket{le="1"} 2
            etcd_took_seconds_bucket{le="+Inf"} 3
            etcd_took_seconds_sum 3.6
            etcd_took_seconds_count 3

            """,
            Own());
    }

    [Fact]
    public void A_histogram_without_measurements_is_there_with_zeros()
    {
        _meter.CreateHistogram<double>("etcd_idle_seconds", null, "Idle.");

        Assert.Contains("etcd_idle_seconds_bucket{le=\"+Inf\"} 0\n", Own(), StringComparison.Ordinal);
        Assert.Contains("etcd_idle_seconds_count 0\n", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void Labels_are_sorted_and_escaped()
    {
        _meter.CreateCounter<int>("etcd_odd_total", null, "Odd.").Add(1, new("z", "a\"b\\c\nd"), new("a", 1));

        Assert.EndsWith("etcd_odd_total{a=\"1\",z=\"a\\\"b\\\\c\\nd\"} 1\n", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void Names_of_OpenTelemetry_become_those_of_Prometheus()
    {
        _meter.CreateCounter<int>("coordination.port.dropped", null, "Dropped.").Add(1);

        Assert.EndsWith("coordination_port_dropped_total 1\n", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_nodes_meters_are_not_shown()
    {
        using var other = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meter = other.GetRequiredService<IMeterFactory>().Create(NodeMetrics.MeterName);
        meter.CreateCounter<int>("etcd_other_total").Add(1);

        Assert.DoesNotContain("etcd_other_total", Own(), StringComparison.Ordinal);
    }

    [Fact]
    public void Labels_that_nothing_is_heard_of_any_more_make_room_for_others()
    {
        var counter = _meter.CreateCounter<long>("etcd_many_total", null, "Many.");
        for (var i = 0; i < MetricFamily.SeriesMax; i++)
        {
            counter.Add(1, new KeyValuePair<string, object?>("service", $"gone-{i}"));
        }

        counter.Add(1, new KeyValuePair<string, object?>("service", "early"));
        _time.Advance(MetricFamily.IdleMax);
        counter.Add(1, new KeyValuePair<string, object?>("service", "late"));

        Assert.EndsWith("# TYPE etcd_many_total counter\netcd_many_total{service=\"late\"} 1\n", Own(), StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _exporter.Dispose();
        _services.Dispose();
    }

    /// <summary>Exports all metrics except those of the runtime.</summary>
    private string Own() => string.Concat(
        _exporter.Export().Split('\n').Where(line => line.Length > 0 && !line.Contains("dotnet_", StringComparison.Ordinal))
            .Select(line => $"{line}\n"));
}
