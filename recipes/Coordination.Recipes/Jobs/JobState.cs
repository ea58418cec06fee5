namespace Coordination.Recipes;

/// <summary>The state of a job at one revision.</summary>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Runs">The keys of the last runs, sorted by time.</param>
internal sealed record JobState(long Revision, IReadOnlyList<Key> Runs)
{
    /// <summary>Gets the time of the latest scheduled run; null if the job is new.</summary>
    public DateTimeOffset? Last { get; init; }

    public bool IsRunning { get; init; }

    public bool IsPaused { get; init; }

    public bool IsRequested { get; init; }

    /// <summary>Gets the next attempt of the latest run, if that has not ended and may be repeated.</summary>
    public PendingRun? Unfinished { get; init; }

    /// <summary>
    /// Gets the conditions under which this state is still current: no run was started, skipped or requested, and the job was not paused or
    /// resumed.
    /// </summary>
    public IReadOnlyList<Condition> Unchanged { get; init; } = [];
}
