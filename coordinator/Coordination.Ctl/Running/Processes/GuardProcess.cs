using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// The process group leader of a program. When the guard exits, the kernel kills the whole group. The guard exits when coordctl closes its
/// input or dies, and a kernel timer kills it at the deadline. The deadline therefore holds even if the guard and coordctl are frozen.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class GuardProcess
{
    /// <summary>The argument that makes coordctl a guard.</summary>
    public const string Argument = "__guard";

    /// <summary>
    /// Reads commands, and acknowledges each with one byte. A command is two 64-bit numbers: the deadline in nanoseconds since boot, and an
    /// additional process group to kill. 0 leaves a value unchanged.
    /// </summary>
    public static int Run()
    {
        if (!Console.IsInputRedirected || getpgrp() != Environment.ProcessId)
        {
            Console.Error.WriteLine($"Error: only 'coordctl run' can use {Argument}");
            return ExitCode.BadArguments;
        }

        List<(int Group, int[] Pipe)> guarded = [];
        var timer = TryKillAtExit(Environment.ProcessId, guarded) ? new KillTimer() : throw new Win32Exception();
        using var input = Console.OpenStandardInput();
        using var output = Console.OpenStandardOutput();
        Span<long> order = stackalloc long[2];
        var bytes = MemoryMarshal.AsBytes(order);
        try
        {
            while (input.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length)
            {
                if (order[0] != 0)
                {
                    timer.Set(order[0]);
                }

                if (order[1] != 0)
                {
                    // Fails at the limit of open files. coordctl still kills that group when it stops the program.
                    _ = TryKillAtExit((int)order[1], guarded);
                }

                output.WriteByte(0);
            }
        }
        catch (IOException)
        {
            // coordctl has ended without reading a confirmation.
        }

        return kill(0, SIGKILL);
    }

    private static bool TryKillAtExit(int group, List<(int Group, int[] Pipe)> guarded)
    {
        guarded.RemoveAll(TryRelease);
        if (ExitPipe.TryOpen(-group) is not { } ends)
        {
            return false;
        }

        guarded.Add((group, ends));
        return true;
    }

    /// <summary>Closes the pipe of a group that has ended. The program's own group may not exist yet.</summary>
    private static bool TryRelease((int Group, int[] Pipe) guarded)
    {
        if (kill(-guarded.Group, 0) == 0 || kill(guarded.Group, 0) == 0)
        {
            return false;
        }

        ExitPipe.Close(guarded.Pipe);
        return true;
    }
}
