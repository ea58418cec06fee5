using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// The process group for one run of a program. Its <see cref="GuardProcess"/> starts first, so the program is always guarded. Disposing
/// kills the group, and those that the program's descendants have moved to. Not thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramGroup : IAsyncDisposable
{
    /// <summary>Signals that a service manager or the program can send to all processes. The guard must outlive them.</summary>
    private static readonly int[] GuardBlocked = [SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU];

    private static readonly TimeSpan ScanInterval = TimeSpan.FromMilliseconds(500);

    private readonly ProcessTree _tree = new();
    private readonly SemaphoreSlim _ordering = new(1);
    private readonly PeriodicTimer _scans = new(ScanInterval);
    private readonly ChildProcesses _children;
    private readonly Socket _channel;
    private readonly ChildProcess _guard;
    private ChildProcess? _program;
    private Task _scanning = Task.CompletedTask;
    private long _deadline = long.MaxValue;

    /// <summary>Starts the guard.</summary>
    public ProgramGroup(ChildProcesses children)
    {
        _children = children;
        Span<int> ends = stackalloc int[2];
        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        {
            throw new CommandException(ExitCode.Error, $"cannot start the guard process: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        _channel = new Socket(new SafeSocketHandle(ends[0], ownsHandle: true));
        using var other = new SafeSocketHandle(ends[1], ownsHandle: true);
        var self = ChildProcesses.Self;

        // The guard always ends by SIGKILL, which would leave the runtime's sockets for diagnostics behind.
        var variables = EnvironmentVariables.Read();
        variables["DOTNET_EnableDiagnostics"] = "0";
        _guard = children.Start(self[0], [.. self, GuardProcess.Argument], variables, group: 0, GuardBlocked, ends[1]);
    }

    /// <summary>Gets a value that indicates whether the last acknowledged deadline has passed.</summary>
    public bool IsExpired => BootClock.GetNanoseconds() >= Volatile.Read(ref _deadline);

    /// <summary>Waits until the guard works.</summary>
    /// <exception cref="CommandException">The guard has ended.</exception>
    public async Task AwaitGuardAsync()
    {
        if (!await TryOrderAsync(0, 0))
        {
            throw new CommandException(ExitCode.Error, $"the guard process of coordctl has ended with exit code {await _guard.Exit}");
        }
    }

    /// <summary>Sets the time at which the group is killed. Returns false if that has happened already.</summary>
    /// <param name="remaining">Returns the time from now. The clock is read first, so a pause can only make the deadline earlier.</param>
    public async Task<bool> TrySetDeadlineAsync(Func<TimeSpan> remaining)
    {
        var deadline = BootClock.GetNanoseconds();
        deadline += remaining().Ticks * TimeSpan.NanosecondsPerTick;
        var isSet = await TryOrderAsync(deadline, 0);
        Volatile.Write(ref _deadline, isSet ? deadline : Math.Min(deadline, _deadline));
        return isSet;
    }

    /// <summary>Starts the program.</summary>
    /// <exception cref="CommandException">The program cannot be started.</exception>
    public async Task<ChildProcess> StartAsync(string path, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        // The group is in the background of a terminal, which would suspend it when it changes the terminal's settings or reads.
        int[] blocked = Console.IsInputRedirected ? [] : [SIGTTIN, SIGTTOU];
        var program = _program = _children.Start(path, arguments, variables, _guard.Id, blocked);

        // Some programs, such as timeout, move to a group of their own.
        if (!await TryOrderAsync(0, program.Id))
        {
            Kill();
        }

        _scanning = GuardNewGroupsAsync();
        return program;
    }

    /// <summary>Kills the program, its children and the guard. Returns whether any of them still existed. Any thread.</summary>
    public bool Kill()
    {
        var exists = (kill(-_guard.Id, SIGKILL) == 0) | (_program is { } program && kill(-program.Id, SIGKILL) == 0);
        return ReadGroups().Aggregate(exists, static (found, group) => (kill(-group, SIGKILL) == 0) | found);
    }

    /// <summary>Kills all processes, and waits until they are gone and their ports are free.</summary>
    public async ValueTask DisposeAsync()
    {
        _scans.Dispose();
        await ProcessTree.KillAsync(Kill);
        await _scanning;
        _channel.Dispose();
        _ordering.Dispose();
    }

    /// <summary>A group outside of the PID namespace reads as 0. For <c>kill</c>, 0 is the caller's group, and -1 all processes.</summary>
    private HashSet<int> ReadGroups() =>
        [.. _tree.Read().Select(static process => process.Group).Where(static group => group > 1 && group != getpgrp())];

    private async Task GuardNewGroupsAsync()
    {
        HashSet<int> guarded = [_guard.Id];
        while (await _scans.WaitForNextTickAsync())
        {
            var groups = ReadGroups();
            foreach (var group in groups.Except(guarded))
            {
                await TryOrderAsync(0, group);
            }

            guarded = groups;
        }
    }

    private async Task<bool> TryOrderAsync(long deadline, long group)
    {
        await _ordering.WaitAsync();
        try
        {
            await _channel.SendAsync(MemoryMarshal.AsBytes<long>([deadline, group]).ToArray());
            return await _channel.ReceiveAsync(new byte[1]) == 1;
        }
        catch (SocketException)
        {
            return false;
        }
        finally
        {
            _ordering.Release();
        }
    }
}
