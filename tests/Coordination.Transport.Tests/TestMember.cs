using System.Net;
using Coordination.Transport.Hosting;
using Coordination.Transport.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Transport.Tests;

/// <summary>A member with a real peer port on loopback, without a node.</summary>
internal sealed class TestMember : IAsyncDisposable
{
    private readonly WebApplication _application;

    private TestMember(PeerTransportOptions options)
    {
        Network = new PeerNetwork(options, Receiver, Log, TimeProvider.System);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.Use(next => connection => RouteAsync(connection, next));
            }));
        builder.Services.AddRouting();
        builder.Services.AddPeerTransport(Network);
        _application = builder.Build();
        _application.MapPeerTransport();
    }

    public RecordingReceiver Receiver { get; } = new();

    public LogRecorder Log { get; } = new();

    public PeerNetwork Network { get; }

    /// <summary>Gets or sets a value that indicates whether the port only serves HTTP, like a proxy in front of it.</summary>
    public bool OnlyHttp { get; set; }

    public MemberId Id => Network.Options.Member;

    public Uri Url => new(_application.Urls.Single());

    public static PeerTransportOptions Options(ulong id) => new()
    {
        Cluster = new ClusterId(0xC1),
        Member = new MemberId(id),
        AcceptsDirectConnections = true,

        // With the default timeouts, a stall of the test program breaks connections, and messages are lost.
        PingTimeout = Patience.Limit,
        HandshakeTimeout = Patience.Limit,
    };

    public static Task<TestMember> StartAsync(ulong id) => StartAsync(Options(id));

    public static async Task<TestMember> StartAsync(PeerTransportOptions options)
    {
        var member = new TestMember(options);
        await member._application.StartAsync(TestContext.Current.CancellationToken);
        return member;
    }

    /// <summary>Adds a peer, and waits until it is connected.</summary>
    public async Task ConnectAsync(MemberId peer, Uri url)
    {
        await Network.SetAsync(peer, [url]);
        await Log.NextAsync("is reachable");
    }

    public LinkStatus StatusOf(MemberId peer) => Network.GetStatus().Single(status => status.Peer == peer);

    public async ValueTask DisposeAsync()
    {
        Receiver.Gate.Set();
        await Network.DisposeAsync();
        await _application.DisposeAsync();
    }

    /// <summary>Passes direct connections to the network, as a node's port does, unless only HTTP reaches this member.</summary>
    private async Task RouteAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var first = await connection.Transport.Input.ReadAsync();
        connection.Transport.Input.AdvanceTo(first.Buffer.Start);
        if (OnlyHttp || !Network.TryAccept(connection))
        {
            await next(connection);
            return;
        }

        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = connection.ConnectionClosed.Register(closed.SetResult);
        await closed.Task;
    }
}
