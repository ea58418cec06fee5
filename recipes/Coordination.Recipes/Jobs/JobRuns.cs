using System.Globalization;

namespace Coordination.Recipes;

/// <summary>
/// The runs of a job in the store. <c>last</c> has the time of the latest scheduled run, <c>running</c> exists while one is running and
/// is attached to the lease of its process, and <c>runs/TIME</c> describes each of the last runs. <c>unfinished</c> has the next attempt of
/// a run that is repeated if it does not end. One transaction writes them, and fails if another process has started a run in the meantime.
/// Operators write <c>paused</c> and <c>requested</c>. Thread-safe.
/// </summary>
internal sealed class JobRuns(CoordinationNamespace store, Key name, TimeProvider time)
{
    /// <summary>The number of runs that are kept.</summary>
    public const int KeptMax = 20;

    private const int ErrorLengthMax = 1_000;

    private readonly Key _last = name.Append(StoredJob.Last);
    private readonly Key _paused = name.Append(StoredJob.Paused);
    private readonly Key _requested = name.Append(StoredJob.Requested);
    private readonly Key _unfinished = name.Append("/unfinished");
    private readonly Key _schedule = name.Append("/schedule");
    private readonly Key _application = name.Append("/application");
    private readonly Key _running = name.Append(JobRun.Running);
    private readonly Key _runs = name.Append(JobRun.Runs);

    /// <summary>Reads the state of the job.</summary>
    public async Task<JobState> ReadAsync(CancellationToken cancellationToken)
    {
        Key[] keys = [_last, _running, _paused, _requested, _unfinished, _schedule, _application];
        var read = store.KeyValues.When().Then([
            .. keys.Select(static key => Operation.Get(key)),
            Operation.GetRange(KeyRange.Prefix(_runs), new RangeOptions { Read = new ReadOptions { KeysOnly = true } })]);
        var answer = await Retry.UntilAnsweredAsync(read.CommitAsync, cancellationToken).ConfigureAwait(false);
        return new JobState(answer.Revision, [.. ((RangeResult)answer.Results[^1]).KeyValues.Select(run => run.Key)])
        {
            Last = ReadTime(Find(_last)?.Value.ToString()),
            Schedule = Find(_schedule)?.Value.ToString(),
            Application = Find(_application)?.Value.ToString(),
            IsRunning = Find(_running) is not null,
            IsPaused = Find(_paused) is not null,
            IsRequested = Find(_requested) is not null,
            Unfinished = PendingRun.Find(Find(_unfinished)?.Value.ToString()),
            Unchanged =
            [
                .. keys.Where(key => key != _running && key != _application)
                    .Select(key => Condition.ModRevision(key, Comparison.Equal, Find(key)?.ModRevision ?? 0)),
            ],
        };

        KeyValue? Find(Key key) => ((GetResult)answer.Results[Array.IndexOf(keys, key)]).KeyValue;
    }

    /// <summary>Stores a new schedule, unless the state has changed. Times up to <paramref name="last"/> do not count as missed.</summary>
    public async Task<bool> TryBeginAsync(JobState state, string schedule, DateTimeOffset last, CancellationToken cancellationToken)
    {
        var beginning = WhenUnchanged(state).Then(Operation.Put(_last, StoredTime.Write(last)), Operation.Put(_schedule, schedule));
        return (await Retry.UntilAnsweredAsync(beginning.CommitAsync, cancellationToken).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Stores the name of the application that has started the job last.</summary>
    public Task SetApplicationAsync(string application, CancellationToken cancellationToken) => Retry.UntilAnsweredAsync(
        token => store.KeyValues.PutAsync(_application, application, cancellationToken: token), cancellationToken);

    /// <summary>Skips a run.</summary>
    public async Task<bool> TrySkipAsync(JobState state, DateTimeOffset due, CancellationToken cancellationToken)
    {
        var skipping = WhenUnchanged(state).Then([
            Operation.Put(_last, StoredTime.Write(due)),
            Operation.Put(KeyOf(new(due)), JobRunDocument.Describe(JobRunDocument.Skipped, time.GetUtcNow()).Write()),
            .. DeleteOldest(state)]);
        return (await Retry.UntilAnsweredAsync(skipping.CommitAsync, cancellationToken).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Starts a run. Returns null if another process was faster.</summary>
    public async Task<OwnedKey?> TryStartAsync(JobState state, PendingRun run, bool isRepeatable, DateTimeOffset now, LeaseSession session)
    {
        Value mark = $"{run.Name} {Guid.NewGuid():n}";
        Operation[] first =
            [run.IsRequested ? Operation.Delete(_requested) : Operation.Put(_last, run.Name), .. DeleteOldest(state)];
        var starting = WhenUnchanged(state)
            .When(run.Attempt == 1 ? [Condition.Missing(_running), Condition.Missing(KeyOf(run))] : [Condition.Missing(_running)])
            .Then([
                .. run.Attempt == 1 ? first : [],
                Operation.Put(_running, mark, new PutOptions { Lease = session.Id }),
                Operation.Put(KeyOf(run), Describe(run, JobRunDocument.Running, now).Write()),
                isRepeatable ? Operation.Put(_unfinished, (run with { Attempt = run.Attempt + 1 }).Write()) : Operation.Delete(_unfinished),
                Operation.Get(_running)])
            .Else(Operation.Get(_running));
        var started = await Retry.UntilAnsweredAsync(starting.CommitAsync, session.LostToken).ConfigureAwait(false);

        // Also when it failed: an earlier attempt whose response was lost may have succeeded.
        return started.Results[^1] is GetResult { KeyValue: { } running } && running.Value == mark
            ? new OwnedKey(_running, running.CreateRevision)
            : null;
    }

    /// <summary>Ends a run. Returns false if its lease was lost before.</summary>
    public async Task<bool> TryEndAsync(
        OwnedKey running, PendingRun run, DateTimeOffset started, string state, string? error, CancellationToken cancellationToken)
    {
        var document = Describe(run, state, started) with
        {
            Ended = StoredTime.Write(time.GetUtcNow()),
            Error = error is { Length: > ErrorLengthMax } ? error[..ErrorLengthMax] : error,
        };
        Operation[] finished = state == JobRunDocument.Interrupted ? [] : [Operation.Delete(_unfinished)];
        var ending = store.KeyValues.When(running.ExistsCondition)
            .Then([Operation.Delete(_running), Operation.Put(KeyOf(run), document.Write()), .. finished]);
        return (await Retry.UntilAnsweredAsync(ending.CommitAsync, cancellationToken).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Waits until no process runs the job.</summary>
    public Task AwaitEndAsync(CancellationToken cancellationToken) =>
        KeyWait.UntilAsync(store, _running, static running => running is null, cancellationToken);

    /// <summary>Returns whether a run was started or skipped, as far as the history reaches.</summary>
    public bool Has(JobState state, PendingRun run) => state.Runs.Contains(KeyOf(run));

    /// <summary>Waits until a key of the job may have changed.</summary>
    public async Task AwaitChangeAsync(JobState state, CancellationToken cancellationToken)
    {
        var options = new WatchOptions { StartRevision = state.Revision + 1 };
        var changes = store.Watches.WatchRangeAsync(KeyRange.Prefix(name.Append("/")), options, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        await using var disposal = changes.ConfigureAwait(false);
        try
        {
            await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (CompactedException)
        {
            // The caller reads the state again.
        }
    }

    private static JobRunDocument Describe(PendingRun run, string state, DateTimeOffset started) =>
        JobRunDocument.Describe(state, started) with { Attempt = run.Attempt > 1 ? run.Attempt : null };

    private static DateTimeOffset? ReadTime(string? text) => DateTimeOffset.TryParseExact(
        text, StoredTime.Format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var value)
        ? value
        : null;

    private static IEnumerable<Operation> DeleteOldest(JobState state) =>
        state.Runs.Take(state.Runs.Count - KeptMax + 1).Select(static run => Operation.Delete(run));

    private Key KeyOf(PendingRun run) => _runs.Append(run.Name);

    private Transaction WhenUnchanged(JobState state) => store.KeyValues.When([.. state.Unchanged]);
}
