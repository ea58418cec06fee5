using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Net.Sockets;
using Coordination.Client;
using Coordination.Transport.Links;

namespace Coordination.Server.Tls;

/// <summary>
/// Runs the TLS handshakes of connections with a <see cref="MessageOffer"/>, each on its own thread. Their sockets then stay blocking, so
/// Raft's messages need no thread pool. The checks are those of the port, which also serves any socket that this class leaves. Thread-safe.
/// </summary>
/// <param name="tls">The TLS of the port.</param>
/// <param name="accept">Takes ownership of a connection and its decrypted bytes. It can block until that is closed.</param>
/// <param name="timeout">The time for the handshake and for <paramref name="accept"/>.</param>
internal sealed class MessageHandshakes(PortTls tls, Action<NetworkStream, Stream> accept, TimeSpan timeout)
{
    /// <summary>Limits the threads for callers that are not authenticated yet.</summary>
    public const int RunningMax = 8;

    private const int HelloBytesMax = 4096;
    private const int RecordHeaderBytes = 5;

    private int _running;

    /// <summary>Takes ownership of a new socket if its hello has arrived and has the offer. Otherwise nothing is read from it.</summary>
    public bool TryTake(Socket socket)
    {
        var isStarted = false;
        try
        {
            if (Interlocked.Increment(ref _running) <= RunningMax && PeekOffer(socket) is { } hello)
            {
                new Thread(() => Run(socket, hello)) { IsBackground = true, Name = "peer-handshake" }.UnsafeStart();
                isStarted = true;
            }
        }
        catch (Exception failure) when (failure is SocketException or OutOfMemoryException)
        {
            // The port serves the connection, or finds that it has ended.
        }

        _ = isStarted ? 0 : Interlocked.Decrement(ref _running);
        return isStarted;
    }

    private static byte[]? PeekOffer(Socket socket)
    {
        var hello = new byte[Math.Min(socket.Available, HelloBytesMax)];
        return hello.Length > RecordHeaderBytes && socket.Receive(hello, SocketFlags.Peek) == hello.Length
            && ClientHello.Offers(hello.AsSpan(RecordHeaderBytes), MessageOffer.Protocol)
            ? hello
            : null;
    }

    [SuppressMessage("Usage", "VSTHRD002:Avoid problematic synchronous waits", Justification = "This is the thread of the handshake.")]
    [SuppressMessage("Reliability", "CA2000:Dispose objects before losing scope", Justification = "Each stream owns the one below it.")]
    private void Run(Socket socket, byte[] hello)
    {
        try
        {
            using var late = new Timer(static open => ((Socket)open!).Dispose(), socket, timeout, Timeout.InfiniteTimeSpan);
            var (connection, first) = (new NetworkStream(socket, ownsSocket: true), PipeReader.Create(new ReadOnlySequence<byte>(hello)));
            var handshake = tls.SecureAsync(new(new InlineStream(connection)), first, socket.RemoteEndPoint, servesHttp2: false, default);
            accept(connection, handshake.GetAwaiter().GetResult());
        }
        catch (Exception)
        {
            // A rejection was logged. There are different exceptions for each way to break a connection, and all end only this one.
            socket.Dispose();
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
