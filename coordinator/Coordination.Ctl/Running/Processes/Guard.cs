using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>Starts a <see cref="GuardProcess"/>, and gives it orders. Disposal makes it kill what it guards. Thread-safe.</summary>
[SupportedOSPlatform("linux")]
internal sealed class Guard : IDisposable
{
    /// <summary>Signals that a service manager or the program can send to all processes. The guard must outlive them.</summary>
    private static readonly int[] Blocked = [SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU];

    private readonly SemaphoreSlim _ordering = new(1);
    private readonly Socket _channel;
    private long _deadline = long.MaxValue;

    private Guard(string[] arguments, ChildProcesses? children)
    {
        Span<int> ends = stackalloc int[2];
        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        {
            throw new CommandException(ExitCode.Error, $"cannot start the guard process: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        _channel = new Socket(new SafeSocketHandle(ends[0], ownsHandle: true));
        using var other = new SafeSocketHandle(ends[1], ownsHandle: true);
        var path = Environment.ProcessPath!;
        string[] self = Path.GetFileName(path) == "dotnet" ? [path, Environment.GetCommandLineArgs()[0]] : [path];

        // The guard always ends by SIGKILL, which would leave the runtime's sockets for diagnostics behind.
        var variables = EnvironmentVariables.Read();
        variables["DOTNET_EnableDiagnostics"] = "0";
        Id = children?.Start(path, [.. self, .. arguments], variables, group: 0, Blocked, ends[1]).Id
            ?? ChildProcesses.Spawn(path, [.. self, .. arguments], variables, group: 0, Blocked, ends[1]);
    }

    /// <summary>Gets the id of the process, and of its group.</summary>
    public int Id { get; }

    /// <summary>Gets a value that indicates whether the last acknowledged deadline has passed.</summary>
    public bool IsExpired => BootClock.GetNanoseconds() >= Volatile.Read(ref _deadline);

    /// <summary>Starts a guard of process groups.</summary>
    public static Guard ForGroups(ChildProcesses children) => new([GuardProcess.Argument], children);

    /// <summary>Starts a guard of this process's later descendants. The caller must reap it.</summary>
    public static Guard ForDescendants() => new([GuardProcess.Argument, GuardProcess.DescendantsArgument], children: null);

    /// <summary>Waits until the guard works.</summary>
    /// <exception cref="CommandException">The guard has ended.</exception>
    public async Task AwaitStartAsync()
    {
        if (!await TryOrderAsync(0, 0))
        {
            throw new CommandException(ExitCode.Error, "the guard process of coordctl has ended, so the program was not started");
        }
    }

    /// <summary>Sets the time at which the guard kills. Returns false if that has happened already.</summary>
    /// <param name="remaining">Returns the time from now. The clock is read first, so a pause can only make the deadline earlier.</param>
    public async Task<bool> TrySetDeadlineAsync(Func<TimeSpan> remaining)
    {
        var deadline = BootClock.GetNanoseconds();
        deadline += remaining().Ticks * TimeSpan.NanosecondsPerTick;
        var isSet = await TryOrderAsync(deadline, 0);
        Volatile.Write(ref _deadline, isSet ? deadline : Math.Min(deadline, _deadline));
        return isSet;
    }

    /// <summary>Adds a process group, or a descendant; 0 adds none. Returns false if the guard has ended.</summary>
    public Task<bool> TryAddAsync(int id) => TryOrderAsync(0, id);

    /// <summary>Ends a guard of descendants, and lets them continue.</summary>
    public Task DismissAsync() => TryOrderAsync(GuardProcess.Dismissal, 0);

    public void Dispose()
    {
        _channel.Dispose();
        _ordering.Dispose();
    }

    private async Task<bool> TryOrderAsync(long deadline, long id)
    {
        await _ordering.WaitAsync();
        try
        {
            await _channel.SendAsync(MemoryMarshal.AsBytes<long>([deadline, id]).ToArray());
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
