using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Coordination.Metrics;

/// <summary>
/// Exports the instruments of one node and of the .NET runtime in Prometheus' text format. It listens from its construction until it is
/// disposed. <see cref="Export"/> is thread-safe. <c>docs/operations/observability.md</c> explains why this is not a library.
/// </summary>
internal sealed class PrometheusExporter : IDisposable
{
    private readonly IMeterFactory _meters;
    private readonly TimeProvider _time;
    private readonly MeterListener _listener = new();
    private readonly Lock _exporting = new();
    private readonly Lock _gate = new();
    private readonly List<MetricFamily> _families = [];
    private readonly ConcurrentDictionary<string, Func<string, bool>> _names = new(StringComparer.Ordinal);
    private Task _lastScrape = Task.CompletedTask;
    private Task<string>? _nextScrape;

    /// <summary>
    /// Starts to listen to the instruments of a node, whose meters <paramref name="meters"/> created, and to those of the process.
    /// </summary>
    public PrometheusExporter(IMeterFactory meters, TimeProvider? time = null)
    {
        _meters = meters;
        _time = time ?? CoarseTime.Instance;
        _listener.InstrumentPublished = OnPublished;
        _listener.SetMeasurementEventCallback<double>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<float>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<long>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<int>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<short>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<byte>(static (_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<decimal>(static (_, value, tags, state) => Record(state, (double)value, tags));
        _listener.Start();
    }

    /// <summary>Removes, at each export, the series whose label names an object that no longer exists, such as a service.</summary>
    public void KeepOnly(string label, Func<string, bool> exists) => _names[label] = exists;

    /// <summary>Returns all current values. Concurrent scrapes share the next export, so they cannot fill the thread pool.</summary>
    public Task<string> ScrapeAsync()
    {
        lock (_gate)
        {
            return _nextScrape is { IsCompleted: false } next ? next : _nextScrape = ExportAfterAsync(_lastScrape);
        }
    }

    /// <summary>Returns all current values.</summary>
    public string Export()
    {
        // Exports are serialized, because each one removes the observed values and observes them again.
        lock (_exporting)
        {
            var families = Families();
            foreach (var family in families)
            {
                family.BeginObservation();
                family.Remove(HasEnded);
            }

            _listener.RecordObservableInstruments();
            var text = new PrometheusText();
            foreach (var family in families)
            {
                family.Write(text);
            }

            return text.ToString();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private static void Record(object? state, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        ((MetricFamily?)state)?.Record(value, tags);

    private async Task<string> ExportAfterAsync(Task last)
    {
        await last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            (_lastScrape, _nextScrape) = (_nextScrape!, null);
        }

        return Export();
    }

    private bool HasEnded(MetricSeries series) =>
        series.Tags.Any(tag => _names.TryGetValue(tag.Key, out var exists) && tag.Value is string name && !exists(name));

    private MetricFamily[] Families()
    {
        lock (_gate)
        {
            return [.. _families.OrderBy(family => family.Name, StringComparer.Ordinal)];
        }
    }

    private void OnPublished(Instrument instrument, MeterListener listener)
    {
        if (!IsExported(instrument))
        {
            return;
        }

        var family = new MetricFamily(instrument, _time) { IsAbsolute = MetricKinds.IsAbsolute(instrument) };
        lock (_gate)
        {
            _families.Add(family);
        }

        listener.EnableMeasurementEvents(instrument, family);
    }

    /// <summary>
    /// Returns whether an instrument is exported: those of the node and the runtime, and Kestrel's for connections. Kestrel's other
    /// instruments, and those of ASP.NET Core, would slow down every request once they have a listener.
    /// </summary>
    private bool IsExported(Instrument instrument) => instrument.Meter.Name switch
    {
        "System.Runtime" => true,
        "Microsoft.AspNetCore.Server.Kestrel" => IsOwn(instrument)
            && instrument.Name.EndsWith("connections", StringComparison.Ordinal),
        _ => IsOwn(instrument) && instrument.Meter.Name.StartsWith("Coordination.", StringComparison.Ordinal),
    };

    private bool IsOwn(Instrument instrument) => ReferenceEquals(instrument.Meter.Scope, _meters);
}
