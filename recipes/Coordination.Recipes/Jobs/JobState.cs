namespace Coordination.Recipes;

/// <summary>The state of a job at one revision.</summary>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Runs">The keys of the last runs, sorted by time.</param>
internal sealed record JobState(long Revision, IReadOnlyList<Key> Runs)
{
    /// <summary>Gets the time of the latest scheduled run; null if the job is new.</summary>
    public DateTimeOffset? Last { get; init; }

    /// <summary>Gets the schedule and the time zone of the process that started last, in two lines; null if they are unknown.</summary>
    public string? Schedule { get; init; }

    /// <summary>Gets the application of the process that started last; null if it is unknown.</summary>
    public string? Application { get; init; }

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

    /// <summary>Returns the time from which a new schedule applies. A run that the stored schedule has missed stays due.</summary>
    public DateTimeOffset GetStartOfNewSchedule(DateTimeOffset now)
    {
        var stored = JobSchedule.FindStored(Schedule);
        return Last is { } last && (last > now || stored is null || stored.FindLatest(now) > last) ? last : now;
    }
}
