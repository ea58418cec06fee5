using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Memory;
using Coordination.Server.Listening.Authority;
using Coordination.Server.Listening.Ports;
using Coordination.Server.Listening.Turns;
using Coordination.Server.Tls;
using Coordination.Transport;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;

namespace Coordination.Server.Listening;

/// <summary>Registers the ports of a node with their hosts.</summary>
internal static class PortHosting
{
    /// <summary>The number of connections that can wait to be accepted, as in Go.</summary>
    private const int Backlog = 4096;

    /// <summary>The idle time in seconds before the system probes a client, and between probes, as in etcd.</summary>
    private const int KeepAliveSeconds = 30;

    /// <summary>Linux' option TCP_DEFER_ACCEPT, and the time after which connections without data are accepted.</summary>
    private const int TcpDeferAccept = 9;

    private const int DeferAcceptSeconds = 1;

    /// <summary>Configures Kestrel to serve HTTP/1.1 and HTTP/2 on all ports, with etcd's limits.</summary>
    public static IServiceCollection AddClientPorts(
        this IServiceCollection services, IReadOnlyList<SharedPort> ports, ClientLimits limits, SharedPortLimits? portLimits = null)
    {
        AddSharedPorts(services, portLimits);
        if (limits.PooledBytesMax is { } pooled)
        {
            services.AddSingleton<IMemoryPoolFactory<byte>>(_ => new BoundedBufferPool(pooled));
        }

        var turns = new ReadTurns(limits.ReadTurnsMax);
        services.Configure<SocketTransportOptions>(sockets => sockets.MaxReadBufferSize = limits.ReadAheadBytes);
        services.Configure<GrpcServiceOptions>(grpc => KestrelLimits.Apply(limits, grpc));
        services.Configure<KestrelServerOptions>(kestrel =>
        {
            KestrelLimits.Apply(limits, kestrel);
            foreach (var port in ports)
            {
                kestrel.Listen(port.For(PortProtocol.Http1), static listen =>
                {
                    listen.Protocols = HttpProtocols.Http1;
                    ClientPort.MarkConnections(listen);
                });
                kestrel.Listen(port.For(PortProtocol.Http2), listen =>
                {
                    listen.Protocols = HttpProtocols.Http2;
                    ClientPort.MarkConnections(listen);
                    listen.Use(next => connection => turns.ServeAsync(connection, next));
                    listen.UseAuthorityFilter();
                });
            }
        });
        return services;
    }

    /// <summary>Configures Kestrel to serve HTTP/1.1 and HTTP/2 on the open ports for other members, which stay connected.</summary>
    public static IServiceCollection AddPeerPorts(this IServiceCollection services, OpenPorts ports)
    {
        services.AddSingleton<IConnectionListenerFactory>(ports);
        services.Configure<KestrelServerOptions>(kestrel =>
        {
            KestrelLimits.ApplyToPeers(kestrel);
            foreach (var port in ports.All)
            {
                kestrel.Listen(port.For(PortProtocol.Http1), static listen => listen.Protocols = HttpProtocols.Http1);
                kestrel.Listen(port.For(PortProtocol.Http2), static listen => listen.Protocols = HttpProtocols.Http2);
            }
        });
        return services;
    }

    /// <summary>Opens ports for other members.</summary>
    /// <param name="ports">The ports.</param>
    /// <param name="network">Takes the sockets of direct connections.</param>
    /// <param name="meters">The factory of meters.</param>
    /// <param name="loggers">The factory of loggers.</param>
    /// <exception cref="IOException">A port cannot be opened.</exception>
    public static async Task<OpenPorts> OpenPeerPortsAsync(
        IEnumerable<SharedPort> ports, PeerNetwork network, IMeterFactory meters, ILoggerFactory loggers)
    {
        var metrics = new ListeningMetrics(meters);
        ILogger logger = loggers.CreateLogger<SharedPort>();
        var limits = new SharedPortLimits { Connections = ConnectionLimit.ForMembers() };
        var open = new OpenPorts();
        try
        {
            foreach (var port in ports)
            {
                Func<Socket, bool> tryTake = port.Tls is { } tls
                    ? new MessageHandshakes(tls, network.AcceptMessages, limits.FirstBytesTimeout).TryTake
                    : network.TryAccept;
                IConnectionListener socket = new SocketListener(ListenForPeers(port.Requested), tryTake, CreatePeerConnections(logger));
                open.Add(port, SharedPortListener.Start(socket, port, limits, TimeProvider.System, metrics, logger));
            }

            return open;
        }
        catch
        {
            await open.DisposeAsync();
            throw;
        }
    }

    /// <summary>What peers send is processed on the thread that receives it, because most of it is small.</summary>
    private static SocketConnectionContextFactory CreatePeerConnections(ILogger logger) =>
        new(new SocketConnectionFactoryOptions { UnsafePreferInlineScheduling = true }, logger);

    private static Socket ListenForPeers(EndPoint endPoint)
    {
        Socket? socket = null;
        try
        {
            socket = Bind(endPoint);
            if (OperatingSystem.IsLinux() && endPoint is IPEndPoint)
            {
                // Connections are accepted once their first bytes have arrived, which identify the protocol.
                socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpDeferAccept, BitConverter.GetBytes(DeferAcceptSeconds));
            }

            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException exception)
        {
            socket?.Dispose();
            var reason = exception.SocketErrorCode == SocketError.AddressAlreadyInUse ? "address already in use" : exception.Message;
            throw new IOException($"Failed to bind to address {endPoint}: {reason}", exception);
        }
    }

    private static void AddSharedPorts(IServiceCollection services, SharedPortLimits? limits)
    {
        services.AddSingleton<ListeningMetrics>();
        services.Configure<SocketTransportOptions>(SetSocketOptions);
        services.AddSingleton<IConnectionListenerFactory>(provider => new SharedPortFactory(
            new SocketTransportFactory(
                provider.GetRequiredService<IOptions<SocketTransportOptions>>(), provider.GetRequiredService<ILoggerFactory>()),
            WithAdmission(limits ?? new SharedPortLimits(), provider),
            provider.GetService<TimeProvider>() ?? TimeProvider.System,
            provider.GetRequiredService<ListeningMetrics>(),
            provider.GetRequiredService<ILogger<SharedPort>>()));
    }

    private static SharedPortLimits WithAdmission(SharedPortLimits limits, IServiceProvider services)
    {
        limits.Connections.Closable = services.GetService<ClientMemory>()?.Connections;
        return limits with { Gate = services.GetService<OverloadGate>() };
    }

    private static void SetSocketOptions(SocketTransportOptions options)
    {
        options.Backlog = Backlog;
        options.CreateBoundListenSocket = Bind;
    }

    private static Socket Bind(EndPoint endPoint) =>
        endPoint is UnixDomainSocketEndPoint file ? SocketFile.Bind(file) : BindPort(endPoint);

    [SuppressMessage("Reliability", "CA2000:Dispose objects before losing scope", Justification = "The listener owns its socket.")]
    private static Socket BindPort(EndPoint endPoint)
    {
        Socket socket;
        try
        {
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        }
        catch (SocketException exception) when (exception.SocketErrorCode != SocketError.AddressAlreadyInUse)
        {
            // Kestrel has a message only for addresses in use.
            throw new IOException($"Failed to bind to address {endPoint}: {exception.Message}", exception);
        }

        // Accepted sockets inherit these options, which close connections to clients that have disappeared.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        return socket;
    }
}
