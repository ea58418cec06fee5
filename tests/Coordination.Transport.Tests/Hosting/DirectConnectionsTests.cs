using System.Net;
using System.Net.Sockets;
using Coordination.Raft.Identity;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Links;
using Coordination.Transport.Tests.Messages;
using Google.Protobuf;

namespace Coordination.Transport.Tests.Hosting;

/// <summary>Direct connections, byte by byte as docs/internals/peer-protocol.md describes them.</summary>
public sealed class DirectConnectionsTests
{
    private static readonly byte[] Greeting =
    [
        0xC0, (byte)'M', (byte)'S', 1,
        0xC1, 0, 0, 0, 0, 0, 0, 0,
        1, 0, 0, 0, 0, 0, 0, 0,
        2, 0, 0, 0, 0, 0, 0, 0,
    ];

    [Fact]
    public async Task Batches_arrive_after_the_greeting()
    {
        await using var b = await TestMember.StartAsync(2);
        using var connection = await ConnectAsync(b);

        await connection.SendAsync(Greeting);
        Assert.Equal([1], await ReadAsync(connection));
        await connection.SendAsync(Frame(1));
        await connection.SendAsync(Frame(2));

        Assert.Equal((new MemberId(1), new PartitionId(1), Given.Numbered(1)), await b.Receiver.NextAsync());
        Assert.Equal(Given.Numbered(2), (await b.Receiver.NextAsync()).Message);
    }

    [Fact]
    public async Task Forwarded_requests_are_answered_on_their_connection()
    {
        await using var b = await TestMember.StartAsync(2);
        b.Receiver.Answer = static (request, _) => ValueTask.FromResult(new ForwardAnswer(request.Kind, request.Payload));
        using var connection = await ConnectForRequestsAsync(b);
        var request = new NumberedRequest { Number = 3, Partition = 4, Kind = 5, Payload = ByteString.CopyFromUtf8("payload") };

        await connection.SendAsync(Frame(new RequestBatch { Requests = { request } }.ToByteArray()));

        var frame = await ReadAsync(connection);
        var answer = new NumberedAnswer { Number = 3, Failure = 5, Payload = request.Payload };
        Assert.Equal(Frame(new AnswerBatch { Answers = { answer } }.ToByteArray()), frame);
    }

    [Fact]
    public async Task Bytes_that_are_no_requests_end_the_connection_and_are_logged()
    {
        await using var b = await TestMember.StartAsync(2);
        using var connection = await ConnectForRequestsAsync(b);

        await connection.SendAsync(Frame([0xFF]));

        Assert.Empty(await ReadAsync(connection));
        await b.Log.NextAsync("cannot be read");
    }

    [Fact]
    public async Task A_socket_is_taken_once_the_greeting_has_arrived()
    {
        await using var b = await TestMember.StartAsync(2);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var connection = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await connection.ConnectAsync(listener.LocalEndpoint, TestContext.Current.CancellationToken);
        var accepted = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        await connection.SendAsync(Greeting.AsMemory(0, 20), TestContext.Current.CancellationToken);
        Assert.True(accepted.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
        Assert.False(b.Network.TryAccept(accepted));

        await connection.SendAsync(Greeting.AsMemory(20), TestContext.Current.CancellationToken);
        Assert.True(SpinWait.SpinUntil(() => accepted.Available == Greeting.Length, TimeSpan.FromSeconds(30)));
        Assert.True(b.Network.TryAccept(accepted));

        Assert.Equal([1], await ReadAsync(connection));
        await connection.SendAsync(Frame(1));
        Assert.Equal(Given.Numbered(1), (await b.Receiver.NextAsync()).Message);
        await b.Network.DisposeAsync();
        Assert.Empty(await ReadAsync(connection));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(12)]
    [InlineData(20)]
    public async Task A_greeting_for_another_cluster_or_member_or_from_the_member_itself_is_refused(int position)
    {
        await using var b = await TestMember.StartAsync(2);
        using var connection = await ConnectAsync(b);
        byte[] greeting = [.. Greeting];
        greeting[position] = position == 12 ? (byte)2 : (byte)9;

        await connection.SendAsync(greeting);

        Assert.Empty(await ReadAsync(connection));
    }

    [Fact]
    public async Task A_removed_member_is_refused()
    {
        await using var b = await TestMember.StartAsync(2);
        b.Network.IsRemoved = static member => member == new MemberId(1);
        using var connection = await ConnectAsync(b);

        await connection.SendAsync(Greeting);

        Assert.Empty(await ReadAsync(connection));
    }

    [Fact]
    public async Task A_damaged_frame_ends_the_connection_and_is_logged()
    {
        await using var b = await TestMember.StartAsync(2);
        using var connection = await ConnectAsync(b);
        await connection.SendAsync(Greeting);
        await ReadAsync(connection);
        var frame = Frame(1);
        frame[^1] ^= 1;

        await connection.SendAsync(frame);

        Assert.Empty(await ReadAsync(connection));
        Assert.Contains("is damaged", await b.Log.NextAsync("cannot be read"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_connection_of_a_member_ends_its_old_one()
    {
        await using var b = await TestMember.StartAsync(2);
        using var before = await ConnectAsync(b);
        await before.SendAsync(Greeting);
        await ReadAsync(before);
        using var after = await ConnectAsync(b);

        await after.SendAsync(Greeting);

        Assert.Equal([1], await ReadAsync(after));
        Assert.Empty(await ReadAsync(before));
    }

    private static byte[] Frame(ulong number) => Frame(Batches.Encode([(new PartitionId(1), Given.Numbered(number))]));

    private static byte[] Frame(byte[] batch)
    {
        byte[] frame = [.. new byte[DirectFrames.HeaderBytes], .. batch];
        DirectFrames.WriteHeader(frame, batch);
        return frame;
    }

    private static async Task<Socket> ConnectForRequestsAsync(TestMember member)
    {
        var connection = await ConnectAsync(member);
        byte[] greeting = [.. Greeting];
        greeting[3] = 2;
        await connection.SendAsync(greeting);
        Assert.Equal([1], await ReadAsync(connection));
        return connection;
    }

    private static async Task<Socket> ConnectAsync(TestMember member)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(member.Url.Host, member.Url.Port, TestContext.Current.CancellationToken);
        return socket;
    }

    /// <summary>Returns the next bytes, or none if the member closes the connection.</summary>
    private static async Task<byte[]> ReadAsync(Socket connection)
    {
        var bytes = new byte[64];
        return bytes[..await connection.ReceiveAsync(bytes).InTime()];
    }
}
