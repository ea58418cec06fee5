using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>jobs</c>: shows the last runs of scheduled jobs, and starts or pauses one.</summary>
internal static class JobsCommand
{
    public static readonly Command Command = new("jobs", "Shows scheduled jobs, or the last runs of one", RunAsync)
    {
        IsAddition = true,
        Arguments = "[job]",
        ArgumentsMax = 1,
        Flags =
        [
            Flag.Switch("run-now", "start a run as soon as no other one is running, also while the job is paused"),
            Flag.Switch("pause", "start no scheduled runs; one that is running continues"),
            Flag.Switch("resume", "end the pause"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var name = invocation.Parsed.Count > 0 ? invocation.Parsed[0] : null;
        await ChangeAsync(invocation, name);
        var keys = await StoredKeys.ReadPermittedAsync(invocation, name is null ? JobRun.Prefix : $"{JobRun.Prefix}{name}/");
        var listing = new Listing("job", "time", "state", "started", "ended", "host", "process", "pid", "error", "note");
        foreach (var job in StoredJob.Group(keys))
        {
            foreach (var (index, run) in job.Runs.Take(name is null ? 1 : int.MaxValue).DefaultIfEmpty().Index())
            {
                string?[] notes =
                [
                    index == 0 && job.IsPaused ? "paused" : null,
                    index == 0 && job.IsRequested ? "run requested" : null,
                    index == 0 && job.FindNextRun(DateTimeOffset.UtcNow) is { } next ? $"next run {StoredTime.Write(next)}" : null,
                    run?.Description?.Attempt is { } attempt ? $"attempt {attempt}" : null,
                ];
                listing.Add(
                    job.Name,
                    run?.Time,
                    new Cell(run?.State, run?.IsGood switch { true => CellColor.Green, false => CellColor.Red, null => CellColor.None }),
                    run?.Description?.Started,
                    run?.Description?.Ended,
                    run?.Description?.Host,
                    run?.Description?.Process,
                    new Cell(run?.Description?.Pid),
                    run?.Description?.Error,
                    notes.Any(static note => note is not null) ? string.Join(", ", notes.OfType<string>()) : null);
            }
        }

        invocation.Output.Write(listing.ToReply(name is null
            ? $"No job below '{JobRun.Prefix}' has run."
            : $"The job '{name}' has not run."));
        return ExitCode.Success;
    }

    private static async Task ChangeAsync(Invocation invocation, string? name)
    {
        var parsed = invocation.Parsed;
        if (Command.Flags.FirstOrDefault(flag => parsed.Is(flag.Name)) is not { } given)
        {
            return;
        }

        if (name is null || (parsed.Is("pause") && parsed.Is("resume")))
        {
            throw CommandException.BadArguments(name is null
                ? $"--{given.Name} needs the name of a job: coordctl jobs JOB --{given.Name}"
                : "--pause and --resume exclude each other");
        }

        var (job, now) = (JobRun.Prefix + name, StoredTime.Write(DateTimeOffset.UtcNow));
        Operation?[] changes =
        [
            parsed.Is("run-now") ? Operation.Put(job + StoredJob.Requested, now) : null,
            parsed.Is("pause") ? Operation.Put(job + StoredJob.Paused, now) : null,
            parsed.Is("resume") ? Operation.Delete(job + StoredJob.Paused) : null,
        ];
        var change = invocation.Client.KeyValues.When(Condition.Exists(job + StoredJob.Last)).Then([.. changes.OfType<Operation>()]);
        if (!(await change.CommitAsync()).Succeeded)
        {
            throw new CommandException(ExitCode.Error, $"There is no job '{name}'. 'coordctl jobs' lists all jobs.");
        }
    }
}
