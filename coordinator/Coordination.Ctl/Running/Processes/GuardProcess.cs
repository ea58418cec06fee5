using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// The guard of a program. When it exits, the kernel kills the program's process groups, or for <c>coordctl lock</c> the descendants of
/// coordctl. The guard exits when coordctl closes its input or dies, and a kernel timer kills it at the deadline. The deadline therefore
/// holds even if the guard and coordctl are frozen.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class GuardProcess
{
    /// <summary>The argument that makes coordctl a guard.</summary>
    public const string Argument = "__guard";

    /// <summary>The second argument of a guard whose program stays in the process group of coordctl.</summary>
    public const string DescendantsArgument = "descendants";

    /// <summary>The deadline that ends a guard of descendants without killing them.</summary>
    public const long Dismissal = -1;

    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>The time after the deadline in which a guard of descendants can suspend them.</summary>
    private const long SuspendNanoseconds = 25_000_000;

    /// <summary>The time that it then has to find the newest ones.</summary>
    private const long KillNanoseconds = 5 * NanosecondsPerSecond;

    /// <summary>
    /// Reads commands, and acknowledges each with one byte. A command is two 64-bit numbers: the deadline in nanoseconds since boot, and an
    /// additional process group or descendant to kill. 0 leaves a value unchanged.
    /// </summary>
    public static int Run(bool guardsDescendants)
    {
        if (!Console.IsInputRedirected || getpgrp() != Environment.ProcessId)
        {
            Console.Error.WriteLine($"Error: only coordctl itself can use {Argument}");
            return ExitCode.BadArguments;
        }

        List<(int Group, int[] Pipe)> guarded = [];
        Check(TryKillAtExit(Environment.ProcessId, guarded) ? 0 : -1);

        // A struct sigevent: a value of 8 bytes, the signal, and zeros for SIGEV_SIGNAL.
        Check(timer_create(CLOCK_BOOTTIME, [0, 0, SIGKILL, .. new int[OpaqueLength]], out var timer));
        using var tied = guardsDescendants ? new TiedProcesses(new ProcessTree(getppid())) : null;
        using var killing = tied is null ? null : new Timer(_ => Exit(timer, tied));
        using var input = Console.OpenStandardInput();
        using var output = Console.OpenStandardOutput();
        Span<long> order = stackalloc long[2];
        var bytes = MemoryMarshal.AsBytes(order);
        try
        {
            while (input.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length)
            {
                if (order[0] == Dismissal)
                {
                    tied?.Dispose();
                    break;
                }

                if (order[0] != 0)
                {
                    SetTimer(timer, order[0] + (tied is null ? 0 : SuspendNanoseconds));
                    killing?.Change(GetTimeUntil(order[0]), Timeout.InfiniteTimeSpan);
                }

                if (order[1] != 0 && tied is not null)
                {
                    tied.Add((int)order[1]);
                }
                else if (order[1] != 0)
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

        return Exit(timer, tied);
    }

    private static TimeSpan GetTimeUntil(long deadline) =>
        Durations.TimerDue(TimeSpan.FromTicks(Math.Max(0, deadline - BootClock.GetNanoseconds()) / TimeSpan.NanosecondsPerTick));

    private static void SetTimer(nint timer, long deadline) =>
        Check(timer_settime(timer, TIMER_ABSTIME, [0, 0, deadline / NanosecondsPerSecond, deadline % NanosecondsPerSecond], 0));

    private static int Exit(nint timer, TiedProcesses? tied)
    {
        if (tied is not null)
        {
            tied.Suspend();
            SetTimer(timer, BootClock.GetNanoseconds() + KillNanoseconds);
            tied.Kill();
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

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new Win32Exception();
        }
    }
}
