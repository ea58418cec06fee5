using System.Text;

namespace Coordination.Formats;

/// <summary>A run of a scheduled job, from the keys <c>JOB/runs/TIME</c> and <c>JOB/running</c>.</summary>
/// <param name="Job">The name of the job.</param>
/// <param name="Time">The time at which the run was due. A requested run has the time of its start, with milliseconds.</param>
/// <param name="State">The state; null if it is unknown.</param>
/// <param name="Description">The value of the key; null if it cannot be read.</param>
internal sealed record JobRun(string Job, string Time, string? State, JobRunDocument? Description)
{
    /// <summary>The prefix of jobs whose settings name no other key.</summary>
    public const string Prefix = "jobs/";

    public const string Runs = "/runs/";

    /// <summary>Ends the key that exists during a run. Its value begins with the time of the run.</summary>
    public const string Running = "/running";

    /// <summary>Gets a value that indicates whether the run went well so far; null if it was skipped or is unknown.</summary>
    public bool? IsGood => State switch
    {
        JobRunDocument.Succeeded or JobRunDocument.Running => true,
        JobRunDocument.Failed or JobRunDocument.Interrupted => false,
        _ => null,
    };

    /// <summary>Finds the runs of each job in keys below <see cref="Prefix"/>, the latest first.</summary>
    public static IReadOnlyList<IReadOnlyList<JobRun>> Group(IEnumerable<StoredKey> keys)
    {
        var all = keys.ToLookup(static key => key.Name, StringComparer.Ordinal);
        return
        [
            .. all.Where(static name => name.Key.IndexOf(Runs, Prefix.Length, StringComparison.Ordinal) >= 0)
                .Select(name => Create(name.First(), all))
                .GroupBy(static run => run.Job, StringComparer.Ordinal)
                .Select(static job => (IReadOnlyList<JobRun>)[.. job.OrderByDescending(static run => run.Time, StringComparer.Ordinal)]),
        ];
    }

    private static JobRun Create(StoredKey key, ILookup<string, StoredKey> all)
    {
        var slash = key.Name.LastIndexOf(Runs, StringComparison.Ordinal);
        var (job, time) = (key.Name[..slash], key.Name[(slash + Runs.Length)..]);
        var isRunning = all[job + Running].Any(mark => Encoding.UTF8.GetString(mark.Value).StartsWith(time, StringComparison.Ordinal));
        var description = StoredJson.Find(key.Value, StoredJson.Default.JobRunDocument);
        var state = description?.State == JobRunDocument.Running && !isRunning ? JobRunDocument.Interrupted : description?.State;
        return new JobRun(job[Prefix.Length..], time, state, description);
    }
}
