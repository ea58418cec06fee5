using System.Runtime.InteropServices;

namespace Coordination.Programs;

/// <summary>
/// Deletes temporary files when SIGINT or SIGTERM terminates the process, which runs no <c>finally</c> block. A signal that
/// <see cref="ProcessSignals"/> handle, before or after this handler, deletes nothing.
/// </summary>
internal sealed class InterruptCleanup : IDisposable
{
    private readonly Action _delete;
    private readonly PosixSignalRegistration[] _registrations;

    public InterruptCleanup(Action delete)
    {
        _delete = delete;
        IgnoredSignals.Restore();
        _registrations =
            [PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal), PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal)];
    }

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

    /// <summary>Deletes the files now, because the process is about to end.</summary>
    public void Delete()
    {
        try
        {
            _delete();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The files stay, as after a crash.
        }
    }

    private void OnSignal(PosixSignalContext context)
    {
        if (!context.Cancel && !ProcessSignals.HandlesNext)
        {
            Delete();
        }
    }
}
