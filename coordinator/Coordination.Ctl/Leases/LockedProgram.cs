using System.Diagnostics;
using System.Runtime.Versioning;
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
    /// <summary>A signal to the whole process group can end the program before the signal handler of coordctl runs.</summary>
    private static readonly TimeSpan SignalDelayMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns when the program has ended normally, or was stopped with all its descendants.</summary>
    /// <exception cref="CommandException">The program has failed, or the lock was lost.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> command, LockHandle handle, CancellationToken cancellationToken)
    {
        using var signals = new LockSignals();
        cancellationToken.ThrowIfCancellationRequested();
        var tree = OperatingSystem.IsLinux() ? ProcessTree.AdoptOrphans() : null;
        using var program = ExecutedProgram.Start(command, new Dictionary<string, string>
        {
            ["ETCD_LOCK_KEY"] = handle.Key.ToString(),
            ["ETCD_LOCK_REV"] = $"{handle.FencingToken.Value}",
        });

        // If coordctl is killed, the lock expires, so the work must not continue.
        await using IAsyncDisposable? tied = OperatingSystem.IsLinux() ? new TiedProcesses(tree!, program.Id) : null;
        if (OperatingSystem.IsLinux())
        {
            signals.Attach(program.Id);
        }

        await Task.WhenAny(program.WaitForExitAsync(handle.LostToken), signals.Stopping);
        var hasExited = program.HasExited;
        if (!hasExited || handle.IsLost || (OperatingSystem.IsLinux() && await HasAbandonedWorkAsync(program, tree!, signals)))
        {
            await (OperatingSystem.IsLinux() ? StopAsync(tree!, handle) : Task.CompletedTask);
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None);
            if (handle.IsLost)
            {
                var effect = hasExited ? "possibly before the program ended" : "so the program was killed";
                throw new CommandException(ExitCode.Error, $"the lock was lost ({await handle.FindLossReasonAsync()}), {effect}");
            }
        }

        return program.ExitCode == 0 ? ExitCode.Success : throw new CommandException(ExitCode.Error, $"exit status {program.ExitCode}");
    }

    /// <summary>Returns whether a signal has ended the program, and descendants of the program are still running.</summary>
    [SupportedOSPlatform("linux")]
    private static async Task<bool> HasAbandonedWorkAsync(Process program, ProcessTree tree, LockSignals signals) =>
        tree.Read().Count > 0
        && (program.ExitCode is > ChildProcesses.Signalled and <= ChildProcesses.Signalled + Libc.SIGRTMAX
            || await Task.WhenAny(signals.Received, Task.Delay(SignalDelayMax)) == signals.Received);

    [SupportedOSPlatform("linux")]
    private static async Task StopAsync(ProcessTree tree, LockHandle handle)
    {
        if (!handle.IsLost && tree.Send(Libc.SIGTERM))
        {
            await ProcessTree.WaitWhileAsync(() => !handle.IsLost && tree.Read().Count > 0, OwnedWork.StopTimeout);
        }

        await ProcessTree.KillAsync(() => tree.Send(Libc.SIGKILL));
    }
}
