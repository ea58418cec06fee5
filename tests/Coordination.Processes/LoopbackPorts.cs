using System.Net.Security;
using Grpc.Net.Client;

namespace Coordination.Processes;

/// <summary>The two ports of a server on the loopback interface.</summary>
public sealed record LoopbackPorts(int Client, int Peer)
{
    /// <summary>Gets the scheme of the URLs: http, or https for a server with TLS.</summary>
    public string Scheme { get; init; } = "http";

    public Uri ClientUrl => new($"{Scheme}://127.0.0.1:{Client}");

    public Uri PeerUrl => new($"{Scheme}://127.0.0.1:{Peer}");

    public static LoopbackPorts Find() => new(ReservedPorts.Next(), ReservedPorts.Next());

    /// <summary>
    /// A channel to the client port that connects when it is first used, again and again, and takes messages of any size.
    /// </summary>
    /// <param name="tls">The client's settings if the server has TLS.</param>
    public GrpcChannel OpenChannel(SslClientAuthenticationOptions? tls = null) => GrpcChannel.ForAddress(ClientUrl, new GrpcChannelOptions
    {
        HttpHandler = tls is null ? null : new SocketsHttpHandler { SslOptions = tls, EnableMultipleHttp2Connections = true },
        DisposeHttpClient = tls is not null,
        InitialReconnectBackoff = TimeSpan.FromMilliseconds(20),
        MaxReconnectBackoff = TimeSpan.FromMilliseconds(200),
        MaxReceiveMessageSize = null,
        MaxSendMessageSize = null,
    });
}
