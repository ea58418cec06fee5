using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Leases.Guarding;
using Coordination.Ctl.Running;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Runs a program while a lock is held. Unlike the program of <c>coordctl run</c>, it shares the terminal and the process group. A program
/// that succeeds can leave a daemon behind, as with etcdctl. In every other case, all its descendants end before the release.
/// </summary>
internal sealed class LockedProgram(IReadOnlyList<string> command, LockHandle handle, TimeSpan timeToLive, RunLog log)
{
    /// <summary>The exit code after a signal is this plus its number.</summary>
    private const int Signalled = 128;

    private const int Interrupted = Signalled + 2;

    /// <summary>A signal to the whole process group can end the program before the signal handler of coordctl runs.</summary>
    private static readonly TimeSpan SignalDelayMax = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, string> _variables = LockVariables.Describe(handle);

    /// <summary>The reason for the timeline, if it is not the message of the error.</summary>
    private RevocationReason? _reason;

    /// <summary>Returns when the program has ended normally, or was stopped with all its descendants.</summary>
    /// <exception cref="CommandException">The program has failed, or the lock was lost.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using var signals = new LockSignals();
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            await (OperatingSystem.IsLinux() ? RunGuardedAsync(signals, cancellationToken) : RunUnguardedAsync(signals));
            return ExitCode.Success;
        }
        catch (CommandException failure) when (!handle.IsLost)
        {
            handle.Explain(_reason ?? RevocationReason.Failed(failure.Message));
            throw;
        }
    }

    /// <summary>Returns whether the program has failed or got a signal, and its descendants are still running.</summary>
    [SupportedOSPlatform("linux")]
    private static async Task<bool> HasAbandonedWorkAsync(int exitCode, ProcessTree tree, LockSignals signals) =>
        tree.Read().Count > 0
        && (exitCode != 0 || await Task.WhenAny(signals.Received, Task.Delay(SignalDelayMax)) == signals.Received);

    [SupportedOSPlatform("linux")]
    private static async Task StopAsync(GuardedProgram guarded, ChildProcess program)
    {
        if (!guarded.IsLost && guarded.Tree.Send(Libc.SIGTERM))
        {
            await ProcessTree.WaitWhileAsync(() => !guarded.IsLost && guarded.Tree.Read().Count > 0, OwnedWork.StopTimeout);
        }

        await ProcessTree.KillAsync(() => guarded.Tree.Send(Libc.SIGKILL));

        // Without /proc, the tree is empty.
        program.Send(Libc.SIGKILL);
        await program.Exit;
    }

    [SupportedOSPlatform("linux")]
    private async Task RunGuardedAsync(LockSignals signals, CancellationToken cancellationToken)
    {
        await using var guarded = new GuardedProgram(command, _variables, handle, timeToLive);
        await guarded.AwaitGuardAsync();
        cancellationToken.ThrowIfCancellationRequested();
        if (guarded.IsLost)
        {
            throw await DescribeLossAsync("so the program was not started");
        }

        var program = await guarded.StartAsync();
        signals.Attach(program.Id);
        await Task.WhenAny(program.Exit.WaitAsync(handle.LostToken), signals.Stopping);
        var hasExited = program.Exit.IsCompleted;
        if (!hasExited || guarded.IsLost || await HasAbandonedWorkAsync(await program.Exit, guarded.Tree, signals))
        {
            await StopAsync(guarded, program);
            if (guarded.IsLost)
            {
                throw await DescribeLossAsync(DescribeEffect(hasExited && await program.Exit != GuardedProgram.Killed));
            }
        }
        else if (guarded.Tree.Read() is [_, ..] left)
        {
            var ids = string.Join(' ', left.Select(static process => process.Id));
            log.Write($"the program has left processes that continue without the lock: {ids}");
        }

        await CheckExitAsync(await program.Exit, guarded.HasLostGuard ? ", because its guard process was killed" : "", signals);
    }

    private async Task RunUnguardedAsync(LockSignals signals)
    {
        using var program = ExecutedProgram.Start(command, _variables);
        await Task.WhenAny(program.WaitForExitAsync(handle.LostToken), signals.Stopping);
        var hasExited = program.HasExited;
        if (!hasExited || handle.IsLost)
        {
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None);
            if (handle.IsLost)
            {
                throw await DescribeLossAsync(DescribeEffect(hasExited));
            }
        }

        await CheckExitAsync(program.ExitCode, cause: "", signals);
    }

    private static string DescribeEffect(bool hasExited) => hasExited ? "possibly before the program ended" : "so the program was killed";

    private async Task CheckExitAsync(int code, string cause, LockSignals signals)
    {
        if (code != 0)
        {
            var received = signals.Received;
            await Task.WhenAny(received, Task.Delay(code > Signalled ? SignalDelayMax : TimeSpan.Zero));
            var stop = received.IsCompleted ? $" after coordctl got {await received}" : "";
            _reason = RevocationReason.Failed($"the program exited with code {code}{stop}{cause}");
            throw new CommandException(ExitCode.Error, $"exit status {code}{cause}") { IsInterrupt = code == Interrupted && stop != "" };
        }
    }

    private async Task<CommandException> DescribeLossAsync(string effect)
    {
        _reason = RevocationReason.Expired;
        var reason = handle.IsLost ? await handle.FindLossReasonAsync() : "its lease was renewed too late";
        return new CommandException(ExitCode.Error, $"the lock was lost ({reason}), {effect}");
    }
}
