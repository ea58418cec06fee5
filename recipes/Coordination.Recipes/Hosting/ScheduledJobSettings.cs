namespace Coordination.Recipes;

/// <summary>Settings of a job that was added with <c>services.AddScheduledJob</c>; configuration can fill them.</summary>
public sealed class ScheduledJobSettings
{
    /// <summary>Gets or sets the name of the job in the store. Processes with the same name share the runs.</summary>
    /// <value>The default is null: <c>jobs/</c> and the name in the host, with an error in the log if two applications use it.</value>
    public string? Job { get; set; }

    /// <summary>
    /// Gets or sets the times of the runs: a cron expression such as <c>0 2 * * *</c>, whose fields are minute, hour, day, month and day of
    /// the week, or an interval such as <c>00:15:00</c>. A sixth field in front has the seconds.
    /// </summary>
    public string Schedule { get; set; } = "";

    /// <summary>
    /// Gets or sets the time zone of a cron expression, such as <c>Europe/Berlin</c>. A time that the change to daylight saving skips is
    /// moved to its end, and a time that occurs twice counts once.
    /// </summary>
    /// <value>The default is UTC.</value>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>Gets or sets what happens to runs that no process could start in time.</summary>
    /// <value>The default is <see cref="MissedRuns.CatchUp"/>.</value>
    public MissedRuns MissedRuns { get; set; }

    /// <summary>
    /// Gets or sets how often a run starts again after it was interrupted by a crash, a lost lease or the stop of its host. The work must
    /// tolerate that parts of it, or all, were done before. A run that throws an exception is not repeated.
    /// </summary>
    /// <value>The default is 0.</value>
    public int RepeatsMax { get; set; }

    /// <summary>
    /// Gets or sets the time after which a run whose process crashed or is disconnected is over: the time to live of its lease.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(15);
}
