using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>The command <c>backup save</c>.</summary>
internal static class BackupSaveCommand
{
    private const int KeptMax = 1_000_000;

    public static readonly Command Command = new("save", "Makes a backup, and checks it by a restore; once or regularly", RunAsync)
    {
        Arguments = "<place>",
        ArgumentsMax = 1,
        Description = "The place is a folder or s3://BUCKET/PREFIX. Backups in it that no --keep-... rule keeps are deleted.\n"
            + "With --every, start the command on several machines: one works, and another one takes over if it fails.",
        Flags =
        [
            .. ArchiveFlags.All,
            Flag.Switch(OriginCheck.FlagName, "confirm a cluster with another id or a lower revision than the last backup"),
            Flag.Duration("changes-every", "with --every: the time between saves of the latest changes; 0s for none", "1m"),
            Flag.Duration("every", "the time between backups; 0s for a single one", "0s"),
            Flag.Duration("keep-changes", "how long saved changes are kept, with their backups", "24h"),
            Flag.Number("keep-daily", "keep the newest backup of this many days", 30),
            Flag.Number("keep-hourly", "keep the newest backup of this many hours", 24),
            Flag.Number("keep-last", "keep this many newest backups", 5),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var rules = new RetentionRules(
            ReadCount(parsed, "keep-last", 1), ReadCount(parsed, "keep-hourly", 0), ReadCount(parsed, "keep-daily", 0),
            ReadDuration(parsed, "keep-changes", daysMax: 3650));
        var every = ReadDuration(parsed, "every", daysMax: 31);
        var changesEvery = ReadDuration(parsed, "changes-every", daysMax: 31);
        if (every == TimeSpan.Zero && parsed.Has("changes-every"))
        {
            throw CommandException.BadArguments("--changes-every needs --every");
        }

        var accepts = parsed.Is(OriginCheck.FlagName);
        if (accepts && every > TimeSpan.Zero)
        {
            throw CommandException.BadArguments($"--{OriginCheck.FlagName} confirms a cluster once; use it without --every");
        }

        using var archive = ArchiveFlags.Open(parsed);
        using var signals = new ProcessSignals();
        try
        {
            await (every > TimeSpan.Zero
                ? new BackupWorker(invocation, archive, rules, every, changesEvery).RunAsync(signals.Stopping)
                : new BackupMaker(archive, rules, () => invocation.Connect(), invocation.Output) { AcceptsCluster = accepts }
                    .RunAsync(null, signals.Stopping));
        }
        catch (Exception failure) when (BackupWorker.IsExpected(failure) && signals.Stopping.IsCancellationRequested)
        {
            return every > TimeSpan.Zero ? ExitCode.Success : throw new CommandException(ExitCode.Interrupted, "the backup was stopped");
        }

        return ExitCode.Success;
    }

    private static int ReadCount(ParsedArguments parsed, string flag, int min) => parsed.Number(flag) is var count and <= KeptMax
        && count >= min ? (int)count : throw CommandException.BadArguments($"--{flag} must be between {min} and {KeptMax}");

    private static TimeSpan ReadDuration(ParsedArguments parsed, string flag, int daysMax)
    {
        var duration = parsed.Duration(flag);
        return duration >= TimeSpan.Zero && duration.TotalDays <= daysMax
            ? duration
            : throw CommandException.BadArguments($"--{flag} must be between 0s and {24 * daysMax}h");
    }
}
