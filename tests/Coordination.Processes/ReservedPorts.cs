using System.Net;
using System.Net.Sockets;

namespace Coordination.Processes;

/// <summary>
/// Reserves ports for servers that start later or restart. Each test process owns blocks of ports below the ephemeral range, so other
/// tests and outgoing connections cannot take them.
/// </summary>
public static class ReservedPorts
{
    private const int First = 10_000;
    private const int BlockSize = 50;

    // The ports of Coordination.Testing begin after these blocks.
    private const int Blocks = 200;

    private static readonly Lock Gate = new();

    // A process owns a block as long as it listens on the block's first port.
    private static readonly List<Socket> Claims = [];
    private static readonly Queue<int> Unused = [];

    /// <summary>Returns a free port of the loopback interface that this process has not had before.</summary>
    public static int Next()
    {
        lock (Gate)
        {
            while (true)
            {
                if (Unused.Count == 0)
                {
                    ClaimBlock();
                }

                var port = Unused.Dequeue();
                using var probe = TryOpen(port, listens: false);
                if (probe is not null)
                {
                    return port;
                }
            }
        }
    }

    private static void ClaimBlock()
    {
        var start = Random.Shared.Next(Blocks);
        for (var i = 0; i < Blocks; i++)
        {
            var first = First + ((start + i) % Blocks * BlockSize);
            if (TryOpen(first, listens: true) is { } claim)
            {
                Claims.Add(claim);
                Enumerable.Range(first + 1, BlockSize - 1).ToList().ForEach(Unused.Enqueue);
                return;
            }
        }

        throw new InvalidOperationException("Other test programs have reserved all ports. Wait until they have ended.");
    }

    private static Socket? TryOpen(int port, bool listens)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens)
            {
                socket.Listen();
            }

            return socket;
        }
        catch (SocketException inUse) when (inUse.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            return null;
        }
    }
}
