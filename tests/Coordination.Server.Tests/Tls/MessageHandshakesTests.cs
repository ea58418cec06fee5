using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Coordination.Processes;
using Coordination.Server.Tls;
using Coordination.Transport.Links;

namespace Coordination.Server.Tests.Tls;

public sealed class MessageHandshakesTests : IAsyncLifetime
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource<(int Byte, bool IsPool)> _accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<IDisposable> _open = [];
    private SecuredPort _port = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _listener.Start();
        _port = await SecuredPort.StartAsync(
            (options, authority) => options with { AuthorityFile = authority.CertificateFile }, isForMembers: true);
    }

    public ValueTask DisposeAsync()
    {
        _open.ForEach(static open => open.Dispose());
        _listener.Dispose();
        return _port.DisposeAsync();
    }

    [Fact]
    public async Task Members_that_connect_again_and_again_are_all_served_without_the_pool()
    {
        var handshakes = Create(TimeSpan.FromMinutes(2));
        var member = _port.Authority.IssueServer("member", "127.0.0.1");
        for (var i = 0; i < 2 * MessageHandshakes.RunningMax; i++)
        {
            var (client, handshake, socket) = await ConnectAsync(member, MessageOffer.Protocol);
            Assert.True(handshakes.TryTake(socket));
            await handshake;
            await client.WriteAsync(new byte[] { 7 }, Stop);
            Assert.Equal(0, await client.ReadAsync(new byte[1], Stop));
        }

        Assert.Equal((7, false), await _accepted.Task.WaitAsync(Stop));
    }

    [Theory, InlineData(null), InlineData("10.0.0.9")]
    public async Task A_caller_needs_a_certificate_for_its_address(string? address)
    {
        var certificate = address is null ? null : _port.Authority.IssueServer("member", address);
        var (_, _, socket) = await ConnectAsync(certificate, MessageOffer.Protocol);

        Assert.True(Create(TimeSpan.FromMinutes(2)).TryTake(socket));

        await Eventually.Holds(() => _port.Logs.Warnings.Count > 0 && socket.SafeHandle.IsClosed);
        Assert.False(_accepted.Task.IsCompleted);
    }

    [Fact]
    public async Task A_connection_without_the_offer_stays_unread()
    {
        var (_, _, socket) = await ConnectAsync(certificate: null, SslApplicationProtocol.Http2);
        var arrived = socket.Available;

        Assert.False(Create(TimeSpan.FromMinutes(2)).TryTake(socket));
        Assert.Equal(arrived, socket.Available);
    }

    [Fact]
    public async Task Silent_callers_get_few_threads_and_leave_further_ones_to_the_port()
    {
        var (handshakes, member) = (Create(TimeSpan.FromMinutes(2)), _port.Authority.IssueServer("member", "127.0.0.1"));
        for (var i = 0; i <= MessageHandshakes.RunningMax; i++)
        {
            Assert.Equal(i < MessageHandshakes.RunningMax, handshakes.TryTake((await ConnectAsync(member, MessageOffer.Protocol)).Socket));
        }
    }

    [Fact]
    public async Task A_silent_caller_is_closed_after_the_timeout()
    {
        var (_, _, socket) = await ConnectAsync(_port.Authority.IssueServer("member", "127.0.0.1"), MessageOffer.Protocol);

        Assert.True(Create(TimeSpan.FromMilliseconds(100)).TryTake(socket));

        await Eventually.Holds(() => socket.SafeHandle.IsClosed);
    }

    private MessageHandshakes Create(TimeSpan timeout) => new(
        _port.Tls,
        (_, stream) =>
        {
            using (stream)
            {
                _accepted.TrySetResult((stream.ReadByte(), Thread.CurrentThread.IsThreadPoolThread));
            }
        },
        timeout);

    /// <summary>Begins a handshake, and returns the server's socket when the hello has arrived.</summary>
    private async Task<(SslStream Client, Task Handshake, Socket Socket)> ConnectAsync(
        TestCertificate? certificate, SslApplicationProtocol offer)
    {
        var connection = new TcpClient();
        await connection.ConnectAsync((IPEndPoint)_listener.LocalEndpoint, Stop);
        var (client, socket) = (new SslStream(connection.GetStream()), await _listener.AcceptSocketAsync(Stop));
        _open.AddRange([connection, socket]);
        var options = _port.Authority.ClientOptions(certificate);
        (options.TargetHost, options.ApplicationProtocols) = ("127.0.0.1", [SslApplicationProtocol.Http11, offer]);
        var handshake = client.AuthenticateAsClientAsync(options, Stop);
        await Eventually.Holds(() => socket.Available > 0);
        return (client, handshake, socket);
    }
}
