using System.Runtime.InteropServices;
using Coordination.Ctl.Running.Processes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Keeps signals from ending coordctl while it has a key in a queue, which would block the queue until the lease expires. SIGHUP and
/// SIGQUIT ask to stop, like SIGTERM. SIGUSR1 and SIGUSR2 are meant for a program, and have no effect here.
/// </summary>
internal sealed class QueueSignals : IDisposable
{
    private readonly ProcessSignals _signals = new();
    private readonly CancellationTokenSource _stopping;
    private readonly List<PosixSignalRegistration> _registrations = [];

    public QueueSignals()
    {
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(_signals.Stopping);

        // Later handlers run first, so this one runs before Stopping is cancelled.
        _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => IsInterrupted = true));
        Handle(PosixSignal.SIGHUP, stops: true);
        Handle(PosixSignal.SIGQUIT, stops: true);
        if (OperatingSystem.IsLinux())
        {
            Handle((PosixSignal)Libc.SIGUSR1, stops: false);
            Handle((PosixSignal)Libc.SIGUSR2, stops: false);
        }
    }

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Gets a value that indicates whether the process has received SIGINT.</summary>
    public bool IsInterrupted { get; private set; }

    public void Dispose()
    {
        _registrations.ForEach(static registration => registration.Dispose());
        _signals.Dispose();
        _stopping.Dispose();
    }

    private void Handle(PosixSignal signal, bool stops) => _registrations.Add(PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        if (stops)
        {
            _stopping.Cancel();
        }
    }));
}
