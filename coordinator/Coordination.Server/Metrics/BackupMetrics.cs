using System.Diagnostics.Metrics;
using System.Text.Json;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Server.Metrics;

/// <summary>
/// The metrics of backups, from the key that <c>coordctl backup save</c> writes (docs/registry-layout.md). A metric has no value while the
/// key does not provide one.
/// </summary>
internal static class BackupMetrics
{
    private static readonly RangeOperation State = new(KeyRange.OfKey("coordination/backups"u8));

    /// <summary>Begins to measure an open store.</summary>
    public static void Observe(Meter meter, PartitionHost store)
    {
        void Gauge(string name, string help, Func<JsonElement, double?> read) =>
            meter.CreateObservableGauge(name, () => Measure(store, read), null, help);

        Gauge(
            "coordination_backup_age_seconds", "The age of the last backup that was restored and compared.",
            static state => state.GetProperty("backups").GetArrayLength() > 0
                ? (DateTimeOffset.UtcNow - state.GetProperty("backups")[0].GetProperty("time").GetDateTimeOffset()).TotalSeconds
                : null);
        Gauge(
            "coordination_backup_interval_seconds", "The planned time between backups.",
            static state => state.TryGetProperty("everySeconds", out var every) ? every.GetDouble() : null);
        Gauge(
            "coordination_backup_failing", "Whether the last attempt to save a backup or changes failed.",
            static state => state.TryGetProperty("failure", out _) ? 1 : 0);
    }

    private static Measurement<double>[] Measure(PartitionHost store, Func<JsonElement, double?> read)
    {
        // Only the partition that owns the key accepts the read.
        var value = store.Partitions
            .Select(static replica => replica.View.Read(State, out var found) == ApplyError.None && found.Items is [var key] ? key : null)
            .FirstOrDefault(static key => key is not null)?.Value;
        try
        {
            using var state = value is { } json ? JsonDocument.Parse(json) : null;
            return state is not null && read(state.RootElement) is { } number ? [new Measurement<double>(number)] : [];
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            // The key was written by hand. The next backup replaces it.
            return [];
        }
    }
}
