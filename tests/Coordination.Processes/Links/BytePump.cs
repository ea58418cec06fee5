using System.Net.Sockets;
using System.Threading.Channels;

namespace Coordination.Processes.Links;

/// <summary>
/// One direction of a relayed connection. It forwards all data and the end of the stream in order, while the link allows it. If the end of
/// the stream arrives while the link is blocked, the receiver sees it only after the link is repaired, as on a real network.
/// </summary>
internal sealed class BytePump(Socket source, Socket sink, Link link)
{
    private const int ChunkBytes = 16 * 1024;
    private const int ChunksMax = 256;

    private readonly Channel<(ReadOnlyMemory<byte> Bytes, long DueAt)> _chunks =
        Channel.CreateBounded<(ReadOnlyMemory<byte>, long)>(ChunksMax);

    /// <summary>Gets the first bytes of a direct connection for messages, as docs/internals/peer-protocol.md describes it.</summary>
    private static ReadOnlySpan<byte> MessageGreeting => [0xC0, (byte)'M', (byte)'S', 1];

    /// <summary>Runs until the end of the source was forwarded to the sink, or either socket is disposed of.</summary>
    public Task Run(CancellationToken stop) => Task.WhenAll(Receive(stop), Send(stop));

    private async Task Receive(CancellationToken stop)
    {
        var buffer = new byte[ChunkBytes];
        try
        {
            while (await source.ReceiveAsync(buffer, stop) is > 0 and var count)
            {
                var dueAt = Environment.TickCount64 + (long)link.Delay.TotalMilliseconds;
                await _chunks.Writer.WriteAsync((buffer.AsSpan(0, count).ToArray(), dueAt), stop);
            }
        }
        catch (Exception error) when (IsEnd(error))
        {
            // The connection failed. The sink is notified as after a normal end.
        }
        finally
        {
            _chunks.Writer.Complete();
        }
    }

    private async Task Send(CancellationToken stop)
    {
        bool? carriesMessages = null;
        try
        {
            await foreach (var (bytes, dueAt) in _chunks.Reader.ReadAllAsync(stop))
            {
                await link.Open.WaitAsync(stop);
                await Pace.Take(TimeSpan.FromMilliseconds(Math.Max(0, dueAt - Environment.TickCount64)), stop);
                await Pace.Take(link.Reserve(bytes.Length), stop);
                carriesMessages ??= bytes.Span.StartsWith(MessageGreeting);
                for (var rest = link.Keep(bytes, carriesMessages.Value); rest.Length > 0;)
                {
                    rest = rest[await sink.SendAsync(rest, stop)..];
                }
            }

            await link.Open.WaitAsync(stop);

            // A reset also ends the receiving. The sink must not see that as a normal end.
            stop.ThrowIfCancellationRequested();
            sink.Shutdown(SocketShutdown.Send);
        }
        catch (Exception error) when (IsEnd(error))
        {
            // The sink is closed. The pump of the other direction reports this to the source.
            await Drain(stop);
        }
    }

    private async Task Drain(CancellationToken stop)
    {
        try
        {
            await foreach (var _ in _chunks.Reader.ReadAllAsync(stop))
            {
            }
        }
        catch (OperationCanceledException)
        {
            // The connection was disposed of.
        }
    }

    private static bool IsEnd(Exception error) => error is SocketException or ObjectDisposedException or OperationCanceledException;
}
