using System.Net.Sockets;

namespace Coordination.Ctl.Leases.Guarding;

/// <summary>
/// One end of the connection between <c>coordctl lock</c> and its guard, which carries numbers. coordctl sends deadlines in nanoseconds
/// since boot, and last <see cref="Dismissal"/>. The guard sends 0 when it is ready. After the first deadline, it sends the id of the
/// program or a negated error number, and later the program's exit code.
/// </summary>
/// <param name="file">The descriptor of a socket.</param>
internal sealed class GuardChannel(int file) : IDisposable
{
    /// <summary>Ends the guard, and lets the descendants continue.</summary>
    public const long Dismissal = -1;

    private readonly Socket _socket = new(new SafeSocketHandle(file, ownsHandle: true));

    public void Send(long number)
    {
        // If the other process has ended, the next read shows that.
        _socket.Send(BitConverter.GetBytes(number), SocketFlags.None, out _);
    }

    /// <summary>Returns the next number; null if the other process has ended.</summary>
    public async Task<long?> ReceiveAsync()
    {
        var bytes = new byte[sizeof(long)];
        try
        {
            // A local socket does not split such a short message.
            return await _socket.ReceiveAsync(bytes) == bytes.Length ? BitConverter.ToInt64(bytes) : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    public void Dispose() => _socket.Dispose();
}
