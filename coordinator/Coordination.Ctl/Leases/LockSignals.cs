using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.Running.Processes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Handles the signals that would end <c>coordctl lock</c> before its program. The runtime installs no handler for an ignored signal, so
/// <c>nohup</c> keeps its effect.
/// </summary>
internal sealed class LockSignals : IDisposable
{
    private readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<int> _program = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<PosixSignalRegistration> _registrations = [];

    public LockSignals()
    {
        // The terminal sends Ctrl+C and Ctrl+\ to the program too, and an interactive program continues.
        Handle(PosixSignal.SIGINT, () => Receive(stops: Console.IsInputRedirected));
        Handle(PosixSignal.SIGQUIT, () => Receive(stops: Console.IsInputRedirected));
        Handle(PosixSignal.SIGTERM, () => Receive(stops: true));
        Handle(PosixSignal.SIGHUP, () => Receive(stops: true));
        if (OperatingSystem.IsLinux())
        {
            Forward(Libc.SIGUSR1);
            Forward(Libc.SIGUSR2);
        }
    }

    /// <summary>Gets a task that completes at the first signal that can end the program.</summary>
    public Task Received => _received.Task;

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

    private void Receive(bool stops)
    {
        _received.TrySetResult();
        if (stops)
        {
            _stopping.TrySetResult();
        }
    }
}
