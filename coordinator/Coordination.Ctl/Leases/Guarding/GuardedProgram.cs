using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Leases.Guarding;

/// <summary>
/// A program that a <see cref="LockGuardProcess"/> runs. It sends the guard the deadlines of the lock. After disposal, the descendants can
/// outlive coordctl.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class GuardedProgram : IAsyncDisposable
{
    /// <summary>The exit code after SIGKILL.</summary>
    public const int Killed = ChildProcesses.Signalled + SIGKILL;

    private readonly LockHandle _handle;
    private readonly TimeSpan _timeToLive;
    private readonly string _name;
    private readonly GuardChannel _channel;
    private readonly ChildProcess _guard;
    private readonly PeriodicTimer _timer;
    private Task _following = Task.CompletedTask;
    private long _deadline = long.MaxValue;

    /// <summary>Starts the guard.</summary>
    /// <exception cref="CommandException">The program does not exist.</exception>
    public GuardedProgram(
        IReadOnlyList<string> command, IReadOnlyDictionary<string, string> variables, LockHandle handle, TimeSpan timeToLive)
    {
        (_handle, _timeToLive, _name) = (handle, timeToLive, command[0]);
        var path = ExecutedProgram.Locate(_name);
        Span<int> ends = stackalloc int[2];
        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0 || fcntl(ends[1], F_SETFD, 0) != 0)
        {
            throw new CommandException(ExitCode.Error, $"cannot start the guard process: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        // If the guard is killed, its descendants move to this process.
        var children = new ChildProcesses();
        Tree = new ProcessTree();
        _channel = new GuardChannel(ends[0]);

        // The deadline is at 94% of the TTL, so the kernel's kill follows at 97%.
        var reaction = (timeToLive * 0.03).Ticks * TimeSpan.NanosecondsPerTick;
        string[] arguments = [.. ChildProcesses.Self, LockGuardProcess.Argument, $"{ends[1]}", $"{reaction}", path, .. command];
        var environment = EnvironmentVariables.Read().Where(variable => !variables.ContainsKey(variable.Key)).Concat(variables);
        _guard = children.Start(arguments[0], arguments, environment.ToDictionary(), group: null, blocked: []);
        _ = close(ends[1]);
        Tree.Hidden = _guard.Id;
        _timer = new PeriodicTimer(Durations.TimerDue(timeToLive / 30));
    }

    /// <summary>Gets the program and its descendants.</summary>
    public ProcessTree Tree { get; }

    /// <summary>Gets a value that indicates whether the lock is lost, or a renewal came after the guard's deadline.</summary>
    public bool IsLost => _handle.IsLost || BootClock.GetNanoseconds() >= Volatile.Read(ref _deadline);

    /// <summary>Gets a value that indicates whether the guard has ended without reporting the exit of the program.</summary>
    public bool HasLostGuard { get; private set; }

    /// <summary>Waits until the guard works, or has ended.</summary>
    public Task AwaitGuardAsync() => _channel.ReceiveAsync();

    /// <summary>Starts the program.</summary>
    /// <exception cref="CommandException">The program cannot be started.</exception>
    public async Task<ChildProcess> StartAsync()
    {
        SendDeadline();
        _following = FollowLeaseAsync();
        var id = await _channel.ReceiveAsync();
        if (id is null)
        {
            await ProcessTree.KillAsync(() => Tree.Send(SIGKILL));
            throw new CommandException(ExitCode.Error, "the guard process of coordctl has ended while it started the program");
        }

        return id > 0 ? new ChildProcess((int)id, AwaitExitAsync()) : throw ExecutedProgram.DescribeFailure(_name, (int)-id);
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _following;
        _channel.Send(GuardChannel.Dismissal);
        await _guard.Exit;
        _channel.Dispose();
    }

    private async Task<int> AwaitExitAsync()
    {
        var code = await _channel.ReceiveAsync();
        HasLostGuard = code is null;
        return (int)(code ?? Killed);
    }

    private async Task FollowLeaseAsync()
    {
        while (await _timer.WaitForNextTickAsync() && !IsLost)
        {
            SendDeadline();
        }
    }

    /// <summary>
    /// The handle is lost a tenth of the TTL before the lease expires, so a running coordctl reacts before the guard. The clock is read
    /// first, so a pause can only make the deadline earlier.
    /// </summary>
    private void SendDeadline()
    {
        var deadline = BootClock.GetNanoseconds();
        deadline += (_handle.Remaining + (_timeToLive / 25)).Ticks * TimeSpan.NanosecondsPerTick;
        Volatile.Write(ref _deadline, deadline);
        _channel.Send(deadline);
    }
}
