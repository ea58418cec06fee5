using System.Globalization;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;
using Coordination.Rollouts;

namespace Coordination.Ctl.Rollouts;

/// <summary>
/// The command <c>rollout</c>: starts, shows and ends rollouts; see docs/operations/rollouts.md. The proxies drive a rollout, so it does
/// not depend on this process.
/// </summary>
internal static class RolloutCommand
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time between two lines about the same step.</summary>
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    private static readonly string[] Actions = ["to", "wait", "promote", "abort", "clear"];

    public static readonly Command Command = new(
        "rollout", "Shifts the requests of a service to a new version in steps, and back if it is worse", RunAsync)
    {
        IsAddition = true,
        Arguments = "[service]",
        ArgumentsMax = 1,
        Description = "Start one with: coordctl rollout orders --to 2\n"
            + "The command shows the progress, and fails unless the rollout completes. The proxies continue if the command is stopped.\n"
            + "Without flags, it shows the last rollout of the service, or of all services.",
        Flags =
        [
            Flag.Text("to", "start a rollout to this version"),
            Flag.Switch("wait", "show the progress of a rollout until it ends"),
            Flag.Switch("promote", "send all requests to the new version now, also after a rollback"),
            Flag.Switch("abort", "send all requests back to the old version, also after the rollout has completed"),
            Flag.Switch("clear", "remove a rollout that has ended, so that the proxy's configuration document applies again"),
            Flag.Text("from", "with --to: the old version, if the service has several others"),
            Flag.Text("steps", "with --to: the new version's percentage in each step", string.Join(',', RolloutSettings.Default.Steps)),
            Flag.Duration("step-time", "with --to: the minimum time of a step", $"{RolloutSettings.Default.StepSeconds}s"),
            Flag.Number("requests", "with --to: the minimum requests to each version in a step", RolloutSettings.Default.Requests),
            Flag.Text("error-margin", "with --to: the tolerated rise of the error rate", Percent(RolloutSettings.Default.ErrorMargin)),
            Flag.Text("latency-margin", "with --to: the tolerated rise of the latency", Percent(RolloutSettings.Default.LatencyMargin)),
            Flag.Duration("deadline", "with --to: roll back after this time; 0 for never. The default adds the time of the steps", "24h"),
            Flag.Switch("detach", "with --to: do not wait for the end"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var action = ReadAction(parsed);
        if (parsed.Count == 0)
        {
            var keys = await StoredKeys.ReadAsync(invocation, RolloutKeys.Default.Prefix);
            return await ShowAsync(invocation, keys.Select(static key => key.Name[RolloutKeys.Default.Prefix.Length..]));
        }

        var service = new ServiceRollout(invocation.Client, parsed[0]);
        switch (action)
        {
            case "to":
                var from = parsed.Has("from") ? ReadVersion(parsed, "from") : null;
                var (to, settings) = (ReadVersion(parsed, "to"), ReadSettings(parsed));
                var started = await service.StartAsync(from, to, settings, Console.Error.WriteLine, ReadDeadline(parsed, settings));
                if (started is null)
                {
                    invocation.Output.Line($"Version {to} of '{service.Name}' already gets all requests. Nothing was changed.");
                    return ExitCode.Success;
                }

                return parsed.Is("detach") ? await ShowAsync(invocation, [service.Name]) : await WaitAsync(invocation, service, started);
            case "wait":
                return await WaitAsync(invocation, service, await service.GetAsync());
            case "promote":
                await service.PromoteAsync(Console.Error.WriteLine);
                break;
            case "abort":
                await service.AbortAsync(Console.Error.WriteLine);
                break;
            case "clear":
                await service.ClearAsync(Console.Error.WriteLine);
                invocation.Output.Line($"The rollout of '{service.Name}' was removed. The proxy's configuration document applies again.");
                return ExitCode.Success;
            default:
                await service.GetAsync();
                break;
        }

        return await ShowAsync(invocation, [service.Name]);
    }

    private static string? ReadAction(ParsedArguments parsed)
    {
        string[] given = [.. Actions.Where(action => action == "to" ? parsed.Has(action) : parsed.Is(action))];
        var setting = Command.Flags.FirstOrDefault(flag => parsed.Has(flag.Name) && !Actions.Contains(flag.Name));
        return given switch
        {
            [var first, var second, ..] => throw CommandException.BadArguments($"--{first} and --{second} exclude each other"),
            not ["to"] when setting is not null => throw CommandException.BadArguments($"--{setting.Name} needs --to VERSION"),
            [var only] when parsed.Count == 0 =>
                throw CommandException.BadArguments($"--{only} needs the name of a service: coordctl rollout SERVICE --{only}"),
            _ => given.FirstOrDefault(),
        };
    }

    private static string ReadVersion(ParsedArguments parsed, string flag) => parsed.Text(flag).Trim() is { Length: > 0 } version
        ? version
        : throw CommandException.BadArguments($"--{flag} needs a version, as 'coordctl services SERVICE' shows it");

    private static RolloutSettings ReadSettings(ParsedArguments parsed)
    {
        // Every rollout ends with 100 %, so users may write it. Other numbers that are no steps become -1, which is refused below.
        int[] steps =
        [
            .. parsed.Text("steps").Split(',').Select(static text => FindPercent(text) is { } step && step % 1 == 0 ? (int)step : -1),
        ];
        var settings = new RolloutSettings(
            steps is [.. var earlier, 100] ? earlier : steps, parsed.Duration("step-time").TotalSeconds,
            (int)Math.Clamp(parsed.Number("requests"), 0, int.MaxValue), Read("error-margin"), Read("latency-margin"));
        return settings.FindError() is { } error ? throw CommandException.BadArguments(error) : settings;

        // Without the sign, 0.5 could also mean 50 %.
        double Read(string flag) => parsed.Text(flag).TrimEnd().EndsWith('%') && FindPercent(parsed.Text(flag)) is { } percent
            ? percent
            : throw CommandException.BadArguments($"--{flag} needs a percentage such as 0.5%, not '{parsed.Text(flag)}'");
    }

    private static TimeSpan? ReadDeadline(ParsedArguments parsed, RolloutSettings settings) =>
        !parsed.Has("deadline") ? null
        : parsed.Duration("deadline") is var limit && (limit == TimeSpan.Zero || limit > settings.GetMinimumTime()) ? limit
        : throw CommandException.BadArguments(FormattableString.Invariant(
            $"--deadline must be 0, or longer than the {settings.GetMinimumTime().TotalSeconds}s that the steps need"));

    private static double? FindPercent(string text) =>
        double.TryParse(text.Trim().TrimEnd('%', ' '), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent)
            ? percent
            : null;

    private static string Percent(double value) => FormattableString.Invariant($"{value}%");

    private static async Task<int> ShowAsync(Invocation invocation, IEnumerable<string> services)
    {
        var listing = new Listing("service", "state", "from", "to", "percent", "since", "proxies", "note");
        foreach (var service in services)
        {
            var (key, rollout, reports) = await new ServiceRollout(invocation.Client, service).ReadAsync();
            if (rollout is not null)
            {
                var color = rollout.IsRunning ? CellColor.Yellow : rollout.Percent == 0 ? CellColor.Red : CellColor.Green;
                listing.Add(
                    service, new Cell(rollout.State, color), rollout.From, rollout.To, new Cell(rollout.Percent),
                    Ages.CellSince(rollout.Changed), new Cell(rollout.IsRunning ? reports.Count : null), rollout.Describe(reports));
            }
            else if (key is not null)
            {
                listing.Add(service, new Cell("unreadable", CellColor.Red), null, null, null, null, null, "Remove it with --clear.");
            }
        }

        invocation.Output.Write(listing.ToReply("There are no rollouts. Start one: coordctl rollout SERVICE --to VERSION"));
        return ExitCode.Success;
    }

    private static async Task<int> WaitAsync(Invocation invocation, ServiceRollout service, Rollout started)
    {
        (int Step, string? Note, long Time) shown = (-1, null, 0);
        while (true)
        {
            var (_, rollout, reports) = await Retry.UntilAnsweredAsync(_ => service.ReadAsync(), CancellationToken.None);
            if (rollout?.Id != started.Id)
            {
                throw new CommandException(ExitCode.Error, "Another client has removed or replaced the rollout.");
            }

            var note = rollout.Describe(reports);
            if (rollout.State == RolloutState.Completed)
            {
                invocation.Output.Line($"Completed: version {rollout.To} of '{service.Name}' gets all requests. {note}");
                return ExitCode.Success;
            }

            if (!rollout.IsRunning)
            {
                throw new CommandException(ExitCode.Error, $"The rollout of '{service.Name}' was {rollout.State}. {note}");
            }

            if (rollout.Step != shown.Step || (note != shown.Note && TimeProvider.System.GetElapsedTime(shown.Time) >= LineInterval))
            {
                var step = $"Step {rollout.Step + 1} of {rollout.Settings.Steps.Count}: version {rollout.To} gets {rollout.Percent} %";
                invocation.Output.Line(rollout.Step != shown.Step ? $"{step}, and version {rollout.From} the rest." : $"  {note}");
                shown = (rollout.Step, rollout.Step == shown.Step ? note : null, TimeProvider.System.GetTimestamp());
            }

            await Task.Delay(Interval);
        }
    }
}
