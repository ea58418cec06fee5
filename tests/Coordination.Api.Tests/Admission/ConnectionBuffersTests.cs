using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Api.Tests.Admission;

public sealed class ConnectionBuffersTests
{
    private const int Capacity = 8 << 20;

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task A_few_buffers_are_a_backlog_only_with_a_full_socket_on_a_full_member(bool isFull, bool isUnread, bool expected)
    {
        var memory = new ClientMemory(static _ => Capacity, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance);
        memory.AddBuffered(isFull ? Capacity : 0);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        await client.ConnectAsync(listener.LocalEndpoint, TestContext.Current.CancellationToken);
        using var socket = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        using var buffers = new ConnectionBuffers(memory, MemoryPool<byte>.Shared, socket);
        using var response = buffers.Rent(8 << 10);

        socket.Blocking = false;
        while (isUnread && socket.Send(new byte[64 << 10], SocketFlags.None, out _) > 0)
        {
        }

        Assert.Equal((expected, expected), (buffers.HasBacklog, buffers.IsBlocked));
    }
}
