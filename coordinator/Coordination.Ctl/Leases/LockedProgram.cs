using System.Diagnostics;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Runs a program while a lock is held. Unlike the program of <c>coordctl run</c>, it shares the terminal and the process group. A program
/// that ends normally can leave a daemon behind, as with etcdctl. In every other case, all its descendants end before the release.
/// </summary>
internal static class LockedProgram
{
    /// <summary>The exit code after SIGKILL.</summary>
    private const int Killed = 137;

    /// <summary>A signal to the whole process group can end the program before the signal handler of coordctl runs.</summary>
    private static readonly TimeSpan SignalDelayMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns when the program has ended normally, or was stopped with all its descendants.</summary>
    /// <exception cref="CommandException">The program has failed, or the lock was lost.</exception>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> command, LockHandle handle, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        using var signals = new LockSignals();
        await using var guard = OperatingSystem.IsLinux() ? new LockGuard(handle, timeToLive) : null;
        await (OperatingSystem.IsLinux() ? guard!.StartAsync() : Task.CompletedTask);
        cancellationToken.ThrowIfCancellationRequested();
        if (IsLost())
        {
            throw await DescribeLossAsync(handle, "so the program was not started");
        }

        var tree = OperatingSystem.IsLinux() ? ProcessTree.AdoptOrphans() : null;
        using var program = ExecutedProgram.Start(command, new Dictionary<string, string>
        {
            ["ETCD_LOCK_KEY"] = handle.Key.ToString(),
            ["ETCD_LOCK_REV"] = $"{handle.FencingToken.Value}",
        });

        if (OperatingSystem.IsLinux())
        {
            await guard!.AddAsync(program.Id);
            signals.Attach(program.Id);
        }

        await Task.WhenAny(program.WaitForExitAsync(handle.LostToken), signals.Stopping);
        if (!program.HasExited || IsLost() || (OperatingSystem.IsLinux() && await HasAbandonedWorkAsync(program, tree!, signals)))
        {
            var hasEnded = program.HasExited && program.ExitCode != Killed;
            await (OperatingSystem.IsLinux() ? StopAsync(tree!, IsLost) : Task.CompletedTask);
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None);
            if (IsLost())
            {
                throw await DescribeLossAsync(handle, hasEnded ? "possibly before the program ended" : "so the program was killed");
            }
        }

        if (program.ExitCode == 0)
        {
            return ExitCode.Success;
        }

        var cause = OperatingSystem.IsLinux() && program.ExitCode == Killed && await guard!.HasEndedAsync()
            ? ", because its guard process was killed"
            : "";
        handle.Explain(RevocationReason.Failed($"the program exited with code {program.ExitCode}{cause}"));
        throw new CommandException(ExitCode.Error, $"exit status {program.ExitCode}{cause}");

        // A late renewal can save the lease after the guard's deadline.
        bool IsLost() => handle.IsLost || (OperatingSystem.IsLinux() && guard!.IsExpired);
    }

    private static async Task<CommandException> DescribeLossAsync(LockHandle handle, string effect)
    {
        if (!handle.IsLost)
        {
            handle.Explain(RevocationReason.Expired);
            return new(ExitCode.Error, $"the lock was lost (its lease was renewed too late), {effect}");
        }

        return new(ExitCode.Error, $"the lock was lost ({await handle.FindLossReasonAsync()}), {effect}");
    }

    /// <summary>Returns whether a signal has ended the program, and descendants of the program are still running.</summary>
    [SupportedOSPlatform("linux")]
    private static async Task<bool> HasAbandonedWorkAsync(Process program, ProcessTree tree, LockSignals signals) =>
        tree.Read().Count > 0
        && (program.ExitCode is > ChildProcesses.Signalled and <= ChildProcesses.Signalled + Libc.SIGRTMAX
            || await Task.WhenAny(signals.Received, Task.Delay(SignalDelayMax)) == signals.Received);

    [SupportedOSPlatform("linux")]
    private static async Task StopAsync(ProcessTree tree, Func<bool> isLost)
    {
        if (!isLost() && tree.Send(Libc.SIGTERM))
        {
            await ProcessTree.WaitWhileAsync(() => !isLost() && tree.Read().Count > 0, OwnedWork.StopTimeout);
        }

        await ProcessTree.KillAsync(() => tree.Send(Libc.SIGKILL));
    }
}
