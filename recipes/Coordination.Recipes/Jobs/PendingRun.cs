using System.Globalization;

namespace Coordination.Recipes;

/// <summary>A run that can start.</summary>
/// <param name="Time">The time at which it was due, or at which a requested run first started.</param>
/// <param name="IsRequested">Whether an operator has requested it.</param>
/// <param name="Attempt">The number of the attempt, from 1.</param>
internal sealed record PendingRun(DateTimeOffset Time, bool IsRequested = false, int Attempt = 1)
{
    /// <summary>With milliseconds, the name of a requested run is never that of a scheduled one.</summary>
    private const string RequestedFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>Gets the last part of its key.</summary>
    public string Name => Time.UtcDateTime.ToString(IsRequested ? RequestedFormat : StoredTime.Format, CultureInfo.InvariantCulture);

    /// <summary>Reads the result of <see cref="Write"/>; null for another text.</summary>
    public static PendingRun? Find(string? text) =>
        text?.Split(' ') is [var name, var number] && StoredTime.Find(name) is { } time
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var attempt)
            ? new PendingRun(time, name.Contains('.', StringComparison.Ordinal), attempt)
            : null;

    public string Write() => string.Create(CultureInfo.InvariantCulture, $"{Name} {Attempt}");
}
