using System.Text.Json;

namespace Coordination.Formats;

/// <summary>The requests in the current step of a rollout, at one proxy or at all of them. Immutable.</summary>
/// <param name="Seconds">The time since the first request to the new version in this step.</param>
/// <param name="Old">The requests to the old version.</param>
/// <param name="New">The requests to the new version.</param>
internal sealed record StepCounts(double Seconds, VersionCounts Old, VersionCounts New)
{
    /// <summary>Reads a value. Returns null if it is invalid.</summary>
    public static StepCounts? Find(ReadOnlySpan<byte> value) =>
        StoredJson.Find(value, RolloutJson.Default.StepCounts) is { Seconds: >= 0 and < 1e9 } found
        && found.Old.IsValid() && found.New.IsValid()
            ? found
            : null;

    public static StepCounts Sum(IReadOnlyList<StepCounts> reports) => new(
        reports.Select(static report => report.Seconds).DefaultIfEmpty().Max(),
        VersionCounts.Sum(reports.Select(static report => report.Old)), VersionCounts.Sum(reports.Select(static report => report.New)));

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, RolloutJson.Default.StepCounts);
}
