namespace Coordination.Recipes;

/// <summary>A run of a job that this process has started. No other process can start it.</summary>
public sealed class ScheduledRun
{
    private readonly OwnedKey _running;

    internal ScheduledRun(PendingRun run, OwnedKey running)
    {
        (ScheduledTime, IsRequested, Attempt) = run;
        _running = running;
    }

    /// <summary>Gets the time at which the run was to start, in the time zone of the schedule. Caught-up runs start later.</summary>
    public DateTimeOffset ScheduledTime { get; }

    /// <summary>
    /// Gets a value that indicates whether an operator has requested the run. <see cref="ScheduledTime"/> is then the time of its start.
    /// </summary>
    public bool IsRequested { get; }

    /// <summary>Gets the number of the attempt, from 1; see <see cref="ScheduledJobSettings.RepeatsMax"/>.</summary>
    public int Attempt { get; }

    /// <summary>Gets a token that grows with every run, for writes to other systems.</summary>
    public FencingToken FencingToken => new(_running.Revision);

    /// <summary>
    /// Gets the condition that this run has not been lost, for transactions in the namespace of the job. No other run writes under it.
    /// </summary>
    public Condition HeldCondition => _running.HeldCondition;
}
