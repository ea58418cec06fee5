using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Net.Sockets;
using Coordination.Server.Tls;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Server.Listening.Turns;

/// <summary>
/// Limits the HTTP/2 connections whose bursts are read at the same time. Each of them has partial frames, TLS records and streams, for
/// which no call has reserved memory yet. Thread-safe.
/// </summary>
/// <param name="turnsMax">The number of turns for long bursts. Short ones have as many, so that they do not wait for long ones.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores have no handles, and connections can outlive the host.")]
internal sealed class ReadTurns(int turnsMax)
{
    /// <summary>A burst is short if at most this much of it waits in the socket.</summary>
    public const int ShortBytesMax = 32 << 10;

    private readonly SemaphoreSlim _short = new(turnsMax);
    private readonly SemaphoreSlim _long = new(turnsMax);

    /// <summary>Returns the turns for a burst of a size.</summary>
    public SemaphoreSlim For(int waitingBytes) => waitingBytes <= ShortBytesMax ? _short : _long;

    /// <summary>Serves a connection, and reads it in turns.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        var (transport, encrypted) = (connection.Transport, connection.Features.Get<PipeStream>());
        using var reader = new TurnReader(encrypted?.Input ?? transport.Input, this, () => CountWaiting(socket));
        connection.Features.GetRequiredFeature<IConnectionHeartbeatFeature>()
            .OnHeartbeat(static state => ((TurnReader)state).OnHeartbeat(), reader);
        encrypted?.Input = reader;
        connection.Transport = encrypted is null ? new Transport(reader, transport.Output) : transport;
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
        }
    }

    private static int CountWaiting(Socket socket)
    {
        try
        {
            return socket.Available;
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            return 0;
        }
    }

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
