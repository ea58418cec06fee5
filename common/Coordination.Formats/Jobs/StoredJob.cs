using System.Text;

namespace Coordination.Formats;

/// <summary>A scheduled job, from its keys.</summary>
/// <param name="Name">The name of the job, without <see cref="JobRun.Prefix"/>.</param>
/// <param name="Runs">Its last runs, the latest first. It can be empty.</param>
/// <param name="IsPaused">Whether it is paused.</param>
/// <param name="IsRequested">Whether a requested run has not started yet.</param>
internal sealed record StoredJob(string Name, IReadOnlyList<JobRun> Runs, bool IsPaused, bool IsRequested)
{
    /// <summary>
    /// The suffix of the key that stores the time of the latest scheduled run. The first process with the job creates it.
    /// </summary>
    public const string Last = "/last";

    /// <summary>Ends the key that pauses the job while it exists.</summary>
    public const string Paused = "/paused";

    /// <summary>The suffix of the key that requests a run. The key is deleted when the run starts.</summary>
    public const string Requested = "/requested";

    private const string ScheduleSuffix = "/schedule";

    /// <summary>Gets the schedule and the time zone in two lines; null if they are unknown.</summary>
    public string? Schedule { get; init; }

    /// <summary>
    /// Gets the runs that went wrong since the last success, the latest first; none if the job is healthy or paused. A single interrupted
    /// run does not count, because each deployment can cause one.
    /// </summary>
    public IReadOnlyList<JobRun> Failures
    {
        get
        {
            JobRun[] bad =
                [.. Runs.TakeWhile(static run => run.State != JobRunDocument.Succeeded).Where(static run => run.IsGood == false)];
            return IsPaused || bad is [{ State: JobRunDocument.Interrupted }] ? [] : bad;
        }
    }

    /// <summary>Finds the jobs in keys below <see cref="JobRun.Prefix"/>.</summary>
    public static IReadOnlyList<StoredJob> Group(IReadOnlyList<StoredKey> keys)
    {
        var runs = JobRun.Group(keys).ToDictionary(static job => job[0].Job, StringComparer.Ordinal);
        var names = keys.Select(static key => key.Name[JobRun.Prefix.Length..]).ToHashSet(StringComparer.Ordinal);
        var schedules = keys.Where(static key => key.Name.EndsWith(ScheduleSuffix, StringComparison.Ordinal))
            .ToLookup(static key => key.Name, static key => Encoding.UTF8.GetString(key.Value), StringComparer.Ordinal);
        return
        [
            .. names.Where(static name => name.EndsWith(Last, StringComparison.Ordinal)).Select(static name => name[..^Last.Length])
                .Union(runs.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)
                .Select(job => new StoredJob(
                    job, runs.GetValueOrDefault(job) ?? [], names.Contains(job + Paused), names.Contains(job + Requested))
                {
                    Schedule = schedules[JobRun.Prefix + job + ScheduleSuffix].FirstOrDefault(),
                }),
        ];
    }

    /// <summary>Returns the next scheduled time; null if the job is paused, or if its schedule is unknown.</summary>
    public DateTimeOffset? FindNextRun(DateTimeOffset now) => IsPaused ? null : JobSchedule.FindStored(Schedule)?.FindNext(now);
}
