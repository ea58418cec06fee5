using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Programs;

/// <summary>
/// Passes sockets to another process over a blocking Unix socket, see unix(7). Each socket is attached to one byte of data. A byte
/// without a socket ends the list.
/// </summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class SocketMessages
{
    private const int SocketLevel = 1;
    private const int Rights = 1;
    private const int PeerCredentials = 17;
    private const int Interrupted = 4;
    private const int ControlTruncated = 0x8;
    private const int NoSignal = 0x4000;
    private const int CloseOnExec = 0x40000000;

    /// <summary>Sends a list of sockets. They stay open in this process.</summary>
    /// <exception cref="IOException">The other process has ended, or does not read.</exception>
    public static void SendAll(Socket channel, IEnumerable<Socket> sockets)
    {
        foreach (var socket in sockets)
        {
            var control = new Control
            {
                Length = (nuint)(sizeof(nuint) + (3 * sizeof(int))),
                Level = SocketLevel,
                Type = Rights,
                Descriptor = (int)socket.Handle,
            };
            Transfer(channel, &control, isSending: true);
        }

        Transfer(channel, null, isSending: true);
    }

    /// <summary>Receives a list of sockets.</summary>
    /// <exception cref="IOException">The other process has ended, or does not respond within the socket's timeout.</exception>
    public static List<Socket> ReceiveAll(Socket channel)
    {
        List<Socket> sockets = [];
        while (true)
        {
            Control control = default;
            Transfer(channel, &control, isSending: false);
            if (control is not { Level: SocketLevel, Type: Rights })
            {
                return sockets;
            }

            sockets.Add(new Socket(new SafeSocketHandle(control.Descriptor, ownsHandle: true)));
        }
    }

    /// <summary>Returns the id of the process at the other end.</summary>
    public static int GetPeerProcess(Socket channel)
    {
        Span<int> processUserAndGroup = stackalloc int[3];
        channel.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(processUserAndGroup));
        return processUserAndGroup[0];
    }

    private static void Transfer(Socket channel, Control* control, bool isSending)
    {
        byte data = 0;
        var buffer = new DataBuffer { Start = &data, Length = 1 };
        var message = new Message
        {
            Buffers = &buffer,
            BufferCount = 1,
            Control = control,
            ControlLength = control is null ? 0 : (nuint)sizeof(Control),
        };
        nint count;
        do
        {
            count = isSending ? sendmsg((int)channel.Handle, &message, NoSignal) : recvmsg((int)channel.Handle, &message, CloseOnExec);
        }
        while (count < 0 && Marshal.GetLastPInvokeError() == Interrupted);

        if (count <= 0 || (message.Flags & ControlTruncated) != 0)
        {
            throw new IOException(count < 0 ? Marshal.GetLastPInvokeErrorMessage() : "The list of sockets is incomplete");
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint sendmsg(int socket, Message* message, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recvmsg(int socket, Message* message, int flags);

    /// <summary><c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public nint Name;
        public uint NameLength;
        public DataBuffer* Buffers;
        public nuint BufferCount;
        public Control* Control;
        public nuint ControlLength;
        public int Flags;
    }

    /// <summary><c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct DataBuffer
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary><c>struct cmsghdr</c> with one descriptor.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Control
    {
        public nuint Length;
        public int Level;
        public int Type;
        public int Descriptor;
    }
}
