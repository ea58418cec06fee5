using System.Runtime.InteropServices;

namespace Coordination.Programs;

/// <summary>
/// Turns the first SIGTERM or SIGINT into a request to stop. A second one ends the process immediately, as users who press Ctrl+C twice
/// expect. SIGHUP asks a service to reload; in a terminal it ends the process, since it means that the terminal was closed.
/// </summary>
internal sealed class ProcessSignals : IDisposable
{
    private static volatile ProcessSignals? _current;

    private readonly CancellationTokenSource _stopping = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private int _received;

    /// <param name="reloads">Whether SIGHUP asks to reload.</param>
    public ProcessSignals(bool reloads = false)
    {
        IgnoredSignals.Restore();
        _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal));
        _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal));
        if (reloads)
        {
            _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnReload));
        }

        if (OperatingSystem.IsLinux())
        {
            _registrations.Add(ControllingTerminal.LeaveAloneInBackground());
        }

        _current = this;
    }

    /// <summary>Gets a value that indicates whether the next SIGTERM or SIGINT only asks the process to stop.</summary>
    public static bool HandlesNext => _current is { _received: 0 };

    /// <summary>Cancelled when the process was asked to stop.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Gets or sets the action that reloads the service; null until it has started.</summary>
    public Action? Reload { get; set; }

    /// <inheritdoc/>
    public void Dispose()
    {
        _current = null;
        _registrations.ForEach(registration => registration.Dispose());
        _stopping.Dispose();
    }

    private void OnReload(PosixSignalContext context)
    {
        context.Cancel = true;
        Reload?.Invoke();
    }

    private void OnSignal(PosixSignalContext context)
    {
        if (Interlocked.Exchange(ref _received, 1) == 0)
        {
            context.Cancel = true;
            _stopping.Cancel();
        }
    }
}
