using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Coordination.Programs;

/// <summary>
/// Reports the state of the service to systemd, as sd_notify(3) does: a unit of <c>Type=notify</c> counts as started only when the service
/// says so. Does nothing when there is no socket. A report that cannot be sent is dropped, since the service works without it. Thread-safe.
/// </summary>
internal sealed class SystemdNotifier : IDisposable
{
    private readonly Socket? _socket;
    private readonly UnixDomainSocketEndPoint? _target;

    /// <param name="path">The path of the socket; an abstract one begins with <c>@</c>. Null for none.</param>
    public SystemdNotifier(string? path)
    {
        // Other forms, such as vsock: for virtual machines, are for the system's own manager.
        if (path is ['/' or '@', _, ..])
        {
            _target = new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path);
            _socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        }
    }

    /// <summary>Gets a value that indicates whether systemd waits for reports.</summary>
    public bool IsOn => _socket is not null;

    /// <summary>The service is ready: it has started, or has finished reloading.</summary>
    public void Ready(string status) => Send($"READY=1\n{StatusLine(status)}");

    /// <summary>The service begins to reload; <see cref="Ready"/> ends that.</summary>
    public void Reloading() => Send(string.Create(CultureInfo.InvariantCulture, $"RELOADING=1\nMONOTONIC_USEC={MonotonicMicroseconds()}"));

    /// <summary>The service begins to stop.</summary>
    public void Stopping(string status) => Send($"STOPPING=1\n{StatusLine(status)}");

    /// <summary>Sets the text that <c>systemctl status</c> shows.</summary>
    public void Status(string status) => Send(StatusLine(status));

    /// <summary>Asks systemd to wait for at least this time from now on until the service has started.</summary>
    public void ExtendTimeout(TimeSpan time) =>
        Send(string.Create(CultureInfo.InvariantCulture, $"EXTEND_TIMEOUT_USEC={(long)time.TotalMicroseconds}"));

    /// <summary>Makes another process the main process of the service. Later reports of this process are dropped.</summary>
    public void HandOver(int processId)
    {
        Send(string.Create(CultureInfo.InvariantCulture, $"MAINPID={processId}"));
        Dispose();
    }

    /// <summary>The service is alive.</summary>
    public void KeepAlive() => Send("WATCHDOG=1");

    /// <inheritdoc/>
    public void Dispose() => _socket?.Dispose();

    /// <summary>Each line is a separate report, so texts must not have line breaks.</summary>
    private static string StatusLine(string status) => $"STATUS={status.ReplaceLineEndings(" ")}";

    /// <summary>The clock of CLOCK_MONOTONIC, which .NET's timestamps are on Linux.</summary>
    private static long MonotonicMicroseconds() => (long)Stopwatch.GetElapsedTime(0).TotalMicroseconds;

    private void Send(string state)
    {
        if (_socket is null || _target is null)
        {
            return;
        }

        try
        {
            _socket.SendTo(Encoding.UTF8.GetBytes(state), _target);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The manager is gone, or the service has just stopped.
        }
    }
}
