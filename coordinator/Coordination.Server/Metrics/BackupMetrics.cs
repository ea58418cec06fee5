using System.Diagnostics.Metrics;
using System.Text;
using Coordination.Formats;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Server.Metrics;

/// <summary>
/// The metrics of backups, from the key that <c>coordctl backup save</c> writes (docs/reference/registry-layout.md). A metric has no value
/// while the key does not provide one.
/// </summary>
internal static class BackupMetrics
{
    private static readonly RangeOperation State = new(KeyRange.OfKey(Encoding.UTF8.GetBytes(BackupState.Key)));

    /// <summary>Begins to measure an open store.</summary>
    public static void Observe(Meter meter, PartitionHost store)
    {
        void Gauge(string name, string help, Func<BackupState, double?> read) =>
            meter.CreateObservableGauge(name, () => Measure(store, read), null, help);

        Gauge(
            "coordination_backup_age_seconds", "The age of the last backup that was restored and compared.",
            static state => state.Backups is [var last, ..] ? (DateTime.UtcNow - last.Time.ToUniversalTime()).TotalSeconds : null);
        Gauge("coordination_backup_interval_seconds", "The planned time between backups.", static state => state.EverySeconds);
        Gauge(
            "coordination_backup_failing", "Whether the last attempt to save a backup or changes failed.",
            static state => state.Failure is null ? 0 : 1);
    }

    private static Measurement<double>[] Measure(PartitionHost store, Func<BackupState, double?> read)
    {
        // Only the partition that owns the key accepts the read.
        var value = store.Partitions
            .Select(static replica => replica.View.Read(State, out var found) == ApplyError.None && found.Items is [var key] ? key : null)
            .FirstOrDefault(static key => key is not null)?.Value;
        return value is { } json && BackupState.Find(json.Span) is { } state && read(state) is { } number ? [new(number)] : [];
    }
}
