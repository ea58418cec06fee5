using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Runs a program while a lock is held. Unlike the program of <c>coordctl run</c>, it shares the terminal and the process group, and can
/// leave a daemon behind, as with etcdctl.
/// </summary>
internal static class LockedProgram
{
    /// <summary>Returns when the program has exited, or was stopped with all its descendants.</summary>
    /// <exception cref="CommandException">The program has failed, or the lock was lost.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> command, LockHandle handle, CancellationToken cancellationToken)
    {
        var signalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var interruption = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        cancellationToken.ThrowIfCancellationRequested();
        var tree = OperatingSystem.IsLinux() ? new ProcessTree() : null;
        using var program = ExecutedProgram.Start(command, new Dictionary<string, string>
        {
            ["ETCD_LOCK_KEY"] = handle.Key.ToString(),
            ["ETCD_LOCK_REV"] = $"{handle.FencingToken.Value}",
        });
        await Task.WhenAny(program.WaitForExitAsync(handle.LostToken), signalled.Task);
        var isInterrupted = !program.HasExited;
        if (isInterrupted)
        {
            await (OperatingSystem.IsLinux() ? StopAsync(tree!, handle) : Task.CompletedTask);
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None);
        }

        return isInterrupted && handle.IsLost ? throw new CommandException(ExitCode.Error, "the lock was lost, so the program was killed")
            : program.ExitCode == 0 ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, $"exit status {program.ExitCode}");

        void OnSignal(PosixSignalContext context)
        {
            context.Cancel = true;

            // The terminal sends Ctrl+C to the program too, and an interactive one continues.
            if (context.Signal == PosixSignal.SIGTERM || Console.IsInputRedirected)
            {
                signalled.TrySetResult();
            }
        }
    }

    [SupportedOSPlatform("linux")]
    private static async Task StopAsync(ProcessTree tree, LockHandle handle)
    {
        _ = Libc.prctl(Libc.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
        if (!handle.IsLost && tree.Send(Libc.SIGTERM))
        {
            await ProcessTree.WaitWhileAsync(() => !handle.IsLost && tree.Read().Count > 0, OwnedWork.StopTimeout);
        }

        await ProcessTree.KillAsync(() => tree.Send(Libc.SIGKILL));
    }
}
