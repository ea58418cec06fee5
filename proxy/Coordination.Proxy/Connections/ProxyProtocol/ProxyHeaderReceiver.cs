using System.Net;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Proxy;

/// <summary>
/// Requires a PROXY header on connections from trusted load balancers. Data from any other address are never read as a header, so clients
/// cannot choose their own address. Thread-safe.
/// </summary>
/// <param name="balancers">The networks of the load balancers.</param>
/// <param name="ports">The local ports that use the protocol; empty for all.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class ProxyHeaderReceiver(
    IReadOnlyList<IPNetwork> balancers, IReadOnlyList<int> ports, TimeProvider time, ILogger<ProxyHeaderReceiver> logger)
{
    /// <summary>The time for the whole header. It allows for the retransmission of a lost packet.</summary>
    public static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(5);

    private readonly LogThrottle _throttle = new(logger, time);

    /// <summary>Returns whether a connection between these addresses must begin with a header.</summary>
    public bool IsRequired(ProxyHeader connection) =>
        (ports.Count == 0 || ports.Contains(connection.Destination.Port)) && IsBalancer(connection.Source.Address);

    /// <summary>The HTTP middleware for TLS that ends at the load balancer. Many load balancers report only the public port.</summary>
    public static Task SetSchemeAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<ProxyHeader>() is { HasTls: true } or { Destination.Port: 443 })
        {
            context.Request.Scheme = Uri.UriSchemeHttps;
        }

        return next(context);
    }

    /// <summary>Reads the header, and returns the addresses of the client. Returns null if the connection must be closed.</summary>
    /// <param name="stream">The data of the connection.</param>
    /// <param name="connection">The addresses of the socket. They apply if the header has none.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<ProxyHeader?> ReceiveAsync(Stream stream, ProxyHeader connection, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(HeaderTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await ProxyHeader.ReadAsync(stream, either.Token) ?? connection;
        }
        catch (InvalidDataException invalid)
        {
            Report(connection, invalid.Message);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            Report(connection, "no complete PROXY header arrived in time");
        }
        catch (Exception closed) when (closed is IOException or OperationCanceledException)
        {
            // TCP health checks connect and close without sending anything.
        }

        return null;
    }

    /// <summary>The connection middleware for Kestrel. It must run before TLS.</summary>
    public async Task InvokeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (connection is { RemoteEndPoint: IPEndPoint remote, LocalEndPoint: IPEndPoint local }
            && new ProxyHeader(remote, local) is var addresses && IsRequired(addresses))
        {
            await using var stream = connection.Transport.Input.AsStream(leaveOpen: true);
            if (await ReceiveAsync(stream, addresses, CancellationToken.None) is not { } header)
            {
                return;
            }

            connection.RemoteEndPoint = header.Source;
            connection.Features.Set(ReferenceEquals(header, addresses) ? null : header);
        }

        await next(connection);
    }

    /// <summary>The connection middleware for admin ports. Some load balancers send a header with their health checks.</summary>
    public async Task SkipAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (connection is { RemoteEndPoint: IPEndPoint remote, LocalEndPoint: IPEndPoint local } && IsBalancer(remote.Address))
        {
            var input = connection.Transport.Input;
            using var timeout = new CancellationTokenSource(HeaderTimeout, time);
            try
            {
                var start = (await input.ReadAtLeastAsync(4, timeout.Token)).Buffer;
                var hasHeader = Encoding.Latin1.GetString(start.Slice(0, Math.Min(4, start.Length))) is "PROX" or "\r\n\r\n";
                input.AdvanceTo(start.Start);
                await using var stream = input.AsStream(leaveOpen: true);
                if (hasHeader && await ReceiveAsync(stream, new ProxyHeader(remote, local), CancellationToken.None) is null)
                {
                    return;
                }
            }
            catch (Exception closed) when (closed is IOException or OperationCanceledException)
            {
                // TCP health checks send nothing.
                return;
            }
        }

        await next(connection);
    }

    private bool IsBalancer(IPAddress peer) =>
        balancers.Any(network => network.Contains(peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer));

    private void Report(ProxyHeader connection, string reason)
    {
        if (_throttle.Allows())
        {
            LogClosed(logger, connection.Source, connection.Destination.Port, reason);
        }
    }

    [LoggerMessage(
        EventId = 7600, Level = LogLevel.Warning,
        Message = "closed a connection from {Peer} to port {Port}: {Reason}. Enable the PROXY protocol in the load balancer, or change "
            + "--proxy-protocol-from or --proxy-protocol-ports")]
    private static partial void LogClosed(ILogger logger, IPEndPoint peer, int port, string reason);
}
