using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Forwards signals to the program. The first SIGTERM or SIGINT is held back until the instance has drained, and a second one ends that
/// wait. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramSignals : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _hurrying = new();
    private readonly PosixSignalRegistration[] _registrations;
    private readonly bool _hadTerminal = ControllingTerminal.Exists();
    private volatile ChildProcess? _program;
    private volatile bool _isProgramStopping;
    private int _stopSignal;

    public ProgramSignals()
    {
        IgnoredSignals.Restore();
        int[] signals = [SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGWINCH];
        _registrations = [.. signals.Select(number => PosixSignalRegistration.Create((PosixSignal)number, context =>
        {
            context.Cancel = true;
            Receive(number);
        })), ControllingTerminal.LeaveAloneInBackground()];
    }

    /// <summary>Gets a token that the first request to stop cancels.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Gets a token that the second request to stop cancels.</summary>
    public CancellationToken Hurrying => _hurrying.Token;

    /// <summary>Sets the program that receives the signals from now on.</summary>
    public void ForwardTo(ChildProcess program) => (_isProgramStopping, _program) = (false, program);

    /// <summary>Sends the deferred stop signal to the program. The default is SIGTERM.</summary>
    public void StopProgram()
    {
        _isProgramStopping = true;
        _program?.Send(Volatile.Read(ref _stopSignal) is > 0 and var number ? number : SIGTERM);
    }

    public void Dispose()
    {
        Array.ForEach(_registrations, static registration => registration.Dispose());
        _stopping.Dispose();
        _hurrying.Dispose();
    }

    private void Receive(int number)
    {
        // A standby has no program that a hangup could end. Any other SIGHUP asks for a reload, and must not stop it.
        var isHangup = number == SIGHUP && _program is not { Exit.IsCompleted: false } && _hadTerminal && !ControllingTerminal.Exists();
        var isStop = isHangup || number is SIGINT or SIGTERM;
        if (isStop && Interlocked.CompareExchange(ref _stopSignal, number, 0) == 0)
        {
            _ = _stopping.CancelAsync();
        }
        else if (isStop && !_isProgramStopping)
        {
            _ = _hurrying.CancelAsync();
        }
        else
        {
            _program?.Send(number);
        }
    }
}
