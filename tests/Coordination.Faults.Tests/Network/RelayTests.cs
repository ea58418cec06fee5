using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Coordination.Processes.Links;

namespace Coordination.Faults.Tests.Network;

/// <summary>Checks that the relays cause exactly the faults that they claim to cause.</summary>
public sealed class RelayTests : IAsyncLifetime
{
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(300);

    private readonly LinkTable _links = new(2);
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _dialed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private Socket? _answered;
    private PeerRelay? _relay;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private Socket Answered => _answered!;

    public async ValueTask InitializeAsync()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        var port = ReservedPorts.Next();
        _relay = PeerRelay.Open(
            member: 1, port, ((IPEndPoint)_listener.LocalEndPoint!).Port, _links,
            dialer: from => ConnectionOwner.Find(from, port, [Environment.ProcessId]) is null ? null : 0);
        await _dialed.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port));
        _answered = await _listener.AcceptAsync(Token).AsTask().WaitAsync(TimeSpan.FromSeconds(10), Token);
    }

    [Fact]
    public async Task Bytes_pass_both_ways()
    {
        await AssertPasses(_dialed, Answered, 1);
        await AssertPasses(Answered, _dialed, 2);
    }

    [Fact]
    public async Task A_caller_that_has_given_up_is_not_looked_up()
    {
        using var gate = new ManualResetEventSlim();
        var (port, looks) = (ReservedPorts.Next(), 0);
        await using var relay = PeerRelay.Open(member: 1, port, ((IPEndPoint)_listener.LocalEndPoint!).Port, _links, dialer: _ =>
        {
            Interlocked.Increment(ref looks);
            gate.Wait(Token);
            return 0;
        });
        using TcpClient first = new("127.0.0.1", port), abandoned = new("127.0.0.1", port);
        abandoned.Close();
        using var last = new TcpClient("127.0.0.1", port);
        await last.Client.SendAsync(new byte[] { 7 }, Token);

        gate.Set();

        using Socket one = await _listener.AcceptAsync(Token), other = await _listener.AcceptAsync(Token);
        Assert.Equal((byte?)7, await Receive(other));
        Assert.Equal(2, looks);
    }

    [Fact]
    public async Task A_cut_holds_one_direction_back_until_it_heals()
    {
        _links[0, 1].Cut();
        var late = Receive(Answered);
        await _dialed.SendAsync(new byte[] { 7 }, Token);
        await AssertPasses(Answered, _dialed, 2);
        await Assert.ThrowsAsync<TimeoutException>(() => late.WaitAsync(Silence, Token));

        _links.Heal();

        Assert.Equal((byte?)7, await late);
    }

    [Fact]
    public async Task A_throttled_link_takes_time_for_each_byte()
    {
        _links[0, 1].Throttle(bytesPerSecond: 2);
        var time = Stopwatch.StartNew();

        await AssertPasses(_dialed, Answered, 1);

        Assert.True(time.Elapsed > Silence, $"The byte took {time.Elapsed}.");
    }

    [Fact]
    public async Task An_end_is_noticed_only_after_the_cut()
    {
        _links[0, 1].Cut();
        var end = Receive(Answered);
        _dialed.Shutdown(SocketShutdown.Send);
        await Assert.ThrowsAsync<TimeoutException>(() => end.WaitAsync(Silence, Token));

        _links.Heal();

        Assert.Null(await end);
    }

    [Fact]
    public async Task A_reset_ends_the_connection_at_both_ends()
    {
        // Received data prove that the relay has identified the connection.
        await AssertPasses(_dialed, Answered, 1);
        _relay!.Reset(0);
        await Assert.ThrowsAsync<SocketException>(() => Receive(Answered));
        await Assert.ThrowsAsync<SocketException>(() => Receive(_dialed));
    }

    [Fact]
    public async Task Bytes_that_are_delayed_stay_in_order()
    {
        _links[0, 1].Delay = Silence;
        var sent = Stopwatch.GetTimestamp();
        await _dialed.SendAsync(new byte[] { 1 }, Token);
        await _dialed.SendAsync(new byte[] { 2 }, Token);
        Assert.Equal((byte?)1, await Receive(Answered));
        Assert.InRange(Stopwatch.GetElapsedTime(sent), Silence / 2, TimeSpan.MaxValue);
        Assert.Equal((byte?)2, await Receive(Answered));
    }

    public async ValueTask DisposeAsync()
    {
        _dialed.Dispose();
        _answered?.Dispose();
        _listener.Dispose();
        await _relay!.DisposeAsync();
    }

    private static async Task AssertPasses(Socket from, Socket to, byte value)
    {
        await from.SendAsync(new[] { value }, Token);
        Assert.Equal((byte?)value, await Receive(to));
    }

    /// <summary>Returns the next byte, or null at the end of the stream.</summary>
    private static async Task<byte?> Receive(Socket socket)
    {
        var buffer = new byte[1];
        return await socket.ReceiveAsync(buffer, Token) == 0 ? null : buffer[0];
    }
}
