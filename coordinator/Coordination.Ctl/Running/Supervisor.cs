using System.Globalization;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>
/// Runs the program: once, or in each leadership. The program and its children are gone before the leadership is resigned. One caller.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class Supervisor(
    CoordinationClient client, RunSettings settings, ProgramSignals signals, ChildProcesses children, SystemdNotifier systemd, RunLog log)
{
    /// <summary>Returns the exit code of the program; 0 if it was not running when coordctl was asked to stop.</summary>
    public async Task<int> RunAsync()
    {
        using var stopping = signals.Stopping.Register(() => systemd.Stopping("stopping"));
        using var sessions = new ProgramSessions();
        while (true)
        {
            Leadership? leadership = null;
            try
            {
                await using var group = new ProgramGroup(children);
                await group.AwaitGuardAsync();
                leadership = settings.Election is { } election ? await CampaignAsync(election) : null;
                signals.Stopping.ThrowIfCancellationRequested();
                if (await RunOnceAsync(group, leadership, sessions) is { } exitCode)
                {
                    return exitCode;
                }
            }
            catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
            {
                return ExitCode.Success;
            }
            finally
            {
                await Task.WhenAll(sessions.EndAsync(client, log), leadership?.DisposeAsync().AsTask() ?? Task.CompletedTask);
            }
        }
    }

    private static Task AwaitCancellationAsync(CancellationToken token) => Task.Delay(Timeout.Infinite, token);

    private Task<Leadership> CampaignAsync(ElectionName name)
    {
        // A candidate that does not lead has started, too.
        var text = $"waiting to lead {name.Full}";
        log.Write(text);
        systemd.Ready(text);
        var options = new ElectionOptions { TimeToLive = settings.TimeToLive, Priority = settings.Priority };
        var campaign = new NamedCampaign(client.Root, name, options, log);
        if (name.Earlier is null)
        {
            _ = campaign.Full.WarnOfNamesakeAsync(log, signals.Stopping);
        }

        return log.RetryAsync($"take part in {name.Full}", token => campaign.RunAsync(settings.Id, token), signals.Stopping);
    }

    /// <summary>Returns the exit code; null if the program was stopped to end the leadership.</summary>
    private async Task<int?> RunOnceAsync(ProgramGroup group, Leadership? leadership, ProgramSessions sessions)
    {
        var variables = EnvironmentVariables.Read();
        variables[CrashRecovery.Variable] = sessions.Path;
        if (leadership is not null)
        {
            // After an outage, a lease can be granted with little time left. The program would be stopped before its first renewal.
            while (!leadership.IsLost && leadership.Remaining < settings.TimeToLive / 2)
            {
                await Task.Delay(settings.TimeToLive / 30, signals.Stopping);
            }

            if (!await group.TrySetDeadlineAsync(() => leadership.Remaining) || leadership.IsLost)
            {
                return null;
            }

            variables[RunCommand.TokenVariable] = leadership.FencingToken.Value.ToString(CultureInfo.InvariantCulture);
            variables[RunCommand.KeyVariable] = leadership.Candidate.ToString();
            log.Write($"leading {leadership.Election} with the token {leadership.FencingToken}; starting the program");
        }

        var program = await group.StartAsync(settings.Path, settings.Arguments, variables);
        signals.ForwardTo(program);
        await using var watch = leadership is null ? null : new LeadershipWatch(leadership, group, settings.TimeToLive);
        await using var instance = new ProgramInstance(client, settings, leadership, log, systemd.Ready);
        var ending = watch?.Ending ?? CancellationToken.None;
        var handover = leadership?.HandoverToken ?? CancellationToken.None;
        var failure = leadership is null ? CancellationToken.None : instance.Critical;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(signals.Stopping, ending, handover, failure);
        await Task.WhenAny(program.Exit, AwaitCancellationAsync(stop.Token));
        var reason = ending.IsCancellationRequested || group.IsExpired ? "has ended or could not be renewed"
            : handover.IsCancellationRequested ? "is handed over"
            : failure.IsCancellationRequested ? "needs a program whose check passes"
            : null;
        if (ending.IsCancellationRequested || group.IsExpired)
        {
            leadership?.Explain(RevocationReason.Expired);
        }
        else if (failure.IsCancellationRequested)
        {
            leadership?.Explain(RevocationReason.Failed("the program's check failed"));
        }
        else if (!stop.IsCancellationRequested && await program.Exit is not 0 and var code)
        {
            instance.Failure = RevocationReason.Failed($"the program exited with code {code}");
            leadership?.Explain(instance.Failure);
        }

        if (!await StopAsync(program, group, instance, ending) && reason is null)
        {
            leadership?.Explain(RevocationReason.Failed("the program was killed, because it did not end within --stop-timeout"));
        }

        if (reason is not null)
        {
            log.Write($"stopped the program, because the leadership of {leadership?.Election} {reason}");
        }

        return reason is not null && !signals.Stopping.IsCancellationRequested ? null : await program.Exit;
    }

    /// <summary>Stops the program. Returns true if it exited before the stop timeout.</summary>
    private async Task<bool> StopAsync(ChildProcess program, ProgramGroup group, ProgramInstance instance, CancellationToken ending)
    {
        using var hurry = CancellationTokenSource.CreateLinkedTokenSource(signals.Hurrying, ending);
        var draining = program.Exit.IsCompleted ? Task.CompletedTask : instance.DrainAsync(hurry.Token);

        // The signal does not wait for a deregistration, which can take seconds during an outage.
        await Task.WhenAny(draining, program.Exit, AwaitCancellationAsync(hurry.Token));
        signals.StopProgram();
        await hurry.CancelAsync();
        var hasEnded = await Task.WhenAny(program.Exit, Task.Delay(settings.StopTimeout, CancellationToken.None)) == program.Exit;
        if (!hasEnded)
        {
            log.Write($"killing the program, which has not ended within --stop-timeout ({Durations.Describe(settings.StopTimeout)})");
        }

        group.Kill();
        await draining;
        return hasEnded;
    }
}
