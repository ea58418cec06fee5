using System.Buffers;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>
/// Forwards data between the connection of a client and the connection to its target. When one direction ends, the other one stays open
/// (TCP half-close). An error closes both connections. Two loops, one for each direction.
/// </summary>
internal sealed class RelayedConnection : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly Socket _client;
    private readonly Socket _target;
    private readonly TimeSpan _idleMax;
    private readonly TimeProvider _time;
    private readonly Action<KeyValuePair<string, object?>, int> _moved;
    private readonly ITimer? _idleCheck;
    private readonly CancellationTokenRegistration _failed;
    private long _movedAt;
    private long _bytesIn;
    private long _bytesOut;

    /// <summary>Takes ownership of both sockets.</summary>
    /// <param name="client">The client's socket.</param>
    /// <param name="target">The target's socket.</param>
    /// <param name="idleMax">How long no data may be transferred.</param>
    /// <param name="time">The clock for the idle time.</param>
    /// <param name="moved">Called with the direction and the number of transferred bytes.</param>
    /// <param name="failed">Closes the connection when cancelled.</param>
    public RelayedConnection(
        Socket client, Socket target, TimeSpan idleMax, TimeProvider time, Action<KeyValuePair<string, object?>, int> moved,
        CancellationToken failed)
    {
        _client = client;
        _target = target;
        _idleMax = idleMax;
        _time = time;
        _moved = moved;
        _movedAt = time.GetTimestamp();
        _idleCheck = idleMax == Timeout.InfiniteTimeSpan
            ? null
            : time.CreateTimer(static connection => ((RelayedConnection)connection!).CheckIdle(), this, idleMax, Timeout.InfiniteTimeSpan);
        _failed = failed.UnsafeRegister(static connection => ((RelayedConnection)connection!).Abort(), this);
    }

    /// <summary>Gets the number of bytes from the client.</summary>
    public long BytesIn => Interlocked.Read(ref _bytesIn);

    /// <summary>Gets the number of bytes to the client.</summary>
    public long BytesOut => Interlocked.Read(ref _bytesOut);

    /// <summary>Forwards data until both directions have ended.</summary>
    public Task RunAsync() => Task.WhenAll(PumpAsync(_client, _target, TcpMetrics.In), PumpAsync(_target, _client, TcpMetrics.Out));

    /// <summary>Resets both connections, so that neither side mistakes this for a regular end.</summary>
    public void Abort()
    {
        Reset(_client);
        Reset(_target);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _failed.Dispose();
        _idleCheck?.Dispose();
        _client.Dispose();
        _target.Dispose();
    }

    /// <summary>Closes a connection with a TCP reset.</summary>
    public static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // The connection has already ended.
        }

        socket.Dispose();
    }

    private async Task PumpAsync(Socket from, Socket to, KeyValuePair<string, object?> direction)
    {
        try
        {
            while (true)
            {
                // Wait without a buffer, because most connections are idle most of the time.
                await from.ReceiveAsync(Memory<byte>.Empty);
                if (!await MoveAsync(from, to, direction))
                {
                    to.Shutdown(SocketShutdown.Send);
                    return;
                }
            }
        }
        catch (Exception broken) when (broken is SocketException or ObjectDisposedException)
        {
            Abort();
        }
        catch
        {
            // The other direction would otherwise wait for the client or the target.
            Abort();
            throw;
        }
    }

    /// <summary>Forwards the available data; returns false at the end of the stream.</summary>
    private async ValueTask<bool> MoveAsync(Socket from, Socket to, KeyValuePair<string, object?> direction)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            int count;
            do
            {
                count = await from.ReceiveAsync(buffer);
                for (var sent = 0; sent < count;)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, count - sent));
                }

                Volatile.Write(ref _movedAt, _time.GetTimestamp());
                Interlocked.Add(ref from == _client ? ref _bytesIn : ref _bytesOut, count);
                _moved(direction, count);
            }
            while (count > 0 && from.Available > 0);
            return count > 0;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void CheckIdle()
    {
        var left = _idleMax - _time.GetElapsedTime(Volatile.Read(ref _movedAt));
        if (left <= TimeSpan.Zero)
        {
            Abort();
            return;
        }

        try
        {
            _idleCheck!.Change(left, Timeout.InfiniteTimeSpan);
        }
        catch (ObjectDisposedException)
        {
            // The connection has ended.
        }
    }
}
