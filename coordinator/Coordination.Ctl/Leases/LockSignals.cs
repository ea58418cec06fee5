using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Handles the signals that would end <c>coordctl lock</c> before its program. The runtime installs no handler for an ignored signal, so
/// <c>nohup</c> keeps its effect.
/// </summary>
internal sealed class LockSignals : IDisposable
{
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<int> _program = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile TaskCompletionSource<PosixSignal> _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _keys;

    public LockSignals()
    {
        Handle(PosixSignal.SIGINT, () => ReceiveKey(PosixSignal.SIGINT));
        Handle(PosixSignal.SIGQUIT, () => ReceiveKey(PosixSignal.SIGQUIT));
        Handle(PosixSignal.SIGTERM, () => Stop(PosixSignal.SIGTERM));
        Handle(PosixSignal.SIGHUP, () => Stop(PosixSignal.SIGHUP));
        if (OperatingSystem.IsLinux())
        {
            // The runtime would restore the terminal's settings, which now belong to the program.
            Handle(PosixSignal.SIGCONT, static () => { });
            Forward(Libc.SIGUSR1);
            Forward(Libc.SIGUSR2);
        }
    }

    /// <summary>Gets a task with the first signal that can end the program. A Ctrl+C that it has survived is forgotten.</summary>
    public Task<PosixSignal> Received => _received.Task;

    /// <summary>Gets a task that completes when coordctl must stop the program.</summary>
    public Task Stopping => _stopping.Task;

    /// <summary>Forwards SIGUSR1 and SIGUSR2 to the program.</summary>
    public void Attach(int program) => _program.SetResult(program);

    public void Dispose() => _registrations.ForEach(static registration => registration.Dispose());

    private void Handle(PosixSignal signal, Action handler) => _registrations.Add(PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        handler();
    }));

    /// <summary>A signal can arrive between the start of the program and <see cref="Attach"/>.</summary>
    [SupportedOSPlatform("linux")]
    private void Forward(int signal) => Handle((PosixSignal)signal, () => _ = ForwardAsync(signal));

    [SupportedOSPlatform("linux")]
    private async Task ForwardAsync(int signal) => _ = Libc.kill(await _program.Task.WaitAsync(CancellationToken.None), signal);

    /// <summary>
    /// The terminal sends Ctrl+C and Ctrl+\ to the program too. An interactive program can continue, and any other gets time to clean up.
    /// </summary>
    private void ReceiveKey(PosixSignal signal)
    {
        _received.TrySetResult(signal);
        if (OperatingSystem.IsLinux() ? !ControllingTerminal.IsInForeground() : Console.IsInputRedirected)
        {
            Stop(signal);
        }
        else
        {
            _ = FollowKeyAsync(signal, Interlocked.Increment(ref _keys));
        }
    }

    private async Task FollowKeyAsync(PosixSignal signal, int number)
    {
        await Task.Delay(OwnedWork.StopTimeout);
        if (Console.IsInputRedirected)
        {
            Stop(signal);
        }
        else if (number == Volatile.Read(ref _keys) && !Stopping.IsCompleted)
        {
            _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private void Stop(PosixSignal signal)
    {
        _received.TrySetResult(signal);
        _stopping.TrySetResult();
    }
}
