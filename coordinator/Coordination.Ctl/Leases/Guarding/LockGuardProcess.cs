using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Leases.Guarding;

/// <summary>
/// The parent of the program of <c>coordctl lock</c>. It adopts all orphans, so it can kill every descendant when coordctl ends or misses a
/// deadline. If the guard itself is killed, or is frozen until the deadline, the kernel kills the <see cref="TiedProcesses"/>.
/// </summary>
/// <param name="channel">The connection to coordctl.</param>
/// <param name="reactionNanoseconds">The time after a deadline in which the guard must react, before the kernel kills it.</param>
[SupportedOSPlatform("linux")]
internal sealed class LockGuardProcess(GuardChannel channel, long reactionNanoseconds)
{
    /// <summary>Makes coordctl this guard. Then follow its channel, its reaction time, the program's file, and the command.</summary>
    public const string Argument = "__lock-guard";

    /// <summary>Signals that a service manager or the program can send to all processes. The guard must outlive them.</summary>
    private static readonly int[] Ignored = [SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU];

    private readonly ChildProcesses _children = new();
    private readonly ProcessTree _tree = new();
    private readonly KillTimer _timer = new();

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is not [_, var number, var time, var path, _, ..] || !int.TryParse(number, CultureInfo.InvariantCulture, out var file)
            || !long.TryParse(time, CultureInfo.InvariantCulture, out var reaction) || fcntl(file, F_SETFD, FD_CLOEXEC) != 0)
        {
            await Console.Error.WriteLineAsync($"Error: only 'coordctl lock' can use {Argument}");
            return ExitCode.BadArguments;
        }

        // With another name, it outlasts "killall coordctl".
        _ = prctl(PR_SET_NAME, Marshal.StringToCoTaskMemUTF8("lock-guard"), 0, 0, 0);
        using var channel = new GuardChannel(file);
        await new LockGuardProcess(channel, reaction).GuardAsync(path, arguments[4..]);
        return ExitCode.Success;
    }

    private async Task GuardAsync(string path, string[] command)
    {
        channel.Send(0);
        if (await channel.ReceiveAsync() is not (> 0 and var deadline) || TryStart(path, command, deadline) is not { } program)
        {
            return;
        }

        using var tied = new TiedProcesses(_tree, program.Id);
        channel.Send(program.Id);
        var reporting = ReportExitAsync(program);
        while (deadline > 0)
        {
            _timer.Set(deadline + reactionNanoseconds);
            deadline = await TryReceiveAsync(deadline) ?? 0;
        }

        if (deadline != GuardChannel.Dismissal)
        {
            tied.KillKnown();
            _timer.Set(0);
            await ProcessTree.KillAsync(() => _tree.Send(SIGKILL));
            program.Send(SIGKILL);
        }

        await (program.Exit.IsCompleted ? reporting : Task.CompletedTask);
    }

    private ChildProcess? TryStart(string path, string[] command, long deadline)
    {
        _timer.Set(deadline);

        // The program gets the group of coordctl, with its terminal, and signals to that group must not reach the guard. A group outside of
        // the PID namespace has no id, so the guard can only leave it afterwards.
        int? group = getpgrp() is > 0 and var shared && setpgid(0, 0) == 0 ? shared : null;
        try
        {
            var program = _children.Start(path, command, EnvironmentVariables.Read(), group, blocked: []);
            Array.ForEach(Ignored, static ignored => signal(ignored, SIG_IGN));

            // With a parent in the same session, the program's exit could orphan its group, and the kernel would hang that up if a member
            // is stopped. The leader of a group cannot start a session.
            _ = setsid() < 0 && setpgid(0, group ?? 0) == 0 && setsid() < 0;
            return program;
        }
        catch (CommandException failure) when (failure.InnerException is Win32Exception cause)
        {
            channel.Send(-cause.NativeErrorCode);
            return null;
        }
    }

    private async Task ReportExitAsync(ChildProcess program) => channel.Send(await program.Exit);

    /// <summary>Returns null at the deadline, and if coordctl has ended.</summary>
    private async Task<long?> TryReceiveAsync(long deadline)
    {
        var left = TimeSpan.FromTicks(Math.Max(0, deadline - BootClock.GetNanoseconds()) / TimeSpan.NanosecondsPerTick);
        var receiving = channel.ReceiveAsync();

        // The first exception of a process takes many milliseconds, so this timeout has none.
        return await Task.WhenAny(receiving, Task.Delay(Durations.TimerDue(left))) == receiving ? await receiving : null;
    }
}
