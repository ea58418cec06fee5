using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Coordination.Discovery;

/// <summary>Answers DNS questions about the registry on all addresses of the options, from the start until it is disposed.</summary>
internal sealed partial class DnsServer : IDisposable
{
    /// <summary>How often a free port is chosen, until it is free for both UDP and TCP.</summary>
    private const int FreePortTriesMax = 20;

    private static readonly TimeSpan TcpStepMax = TimeSpan.FromSeconds(10);

    private readonly DnsResponder _responder;
    private readonly List<IDisposable> _ports = [];
    private readonly List<IPEndPoint> _endPoints = [];

    /// <summary>Starts a server.</summary>
    /// <param name="options">The settings, which must be valid.</param>
    /// <param name="source">The registry.</param>
    /// <param name="time">The clock.</param>
    /// <param name="meters">Creates the metrics; null for none.</param>
    /// <param name="logger">The logger.</param>
    /// <exception cref="IOException">An address cannot be used.</exception>
    public DnsServer(DnsOptions options, RegistrySource source, TimeProvider time, IMeterFactory? meters, ILogger logger)
    {
        var zone = new DnsZone(options, source, time, Random.Shared);
        _responder = new DnsResponder(
            zone, new ReplyLimiter(options.RepliesPerSecond, time), meters is null ? null : new DnsMetrics(meters), options.UdpReplyBytes,
            logger, new OutsideNames(options));
        try
        {
            foreach (var endPoint in options.Listen)
            {
                Listen(endPoint);
            }
        }
        catch
        {
            Dispose();
            throw;
        }

        foreach (var endPoint in _endPoints)
        {
            Log.Ready(logger, options.Domain, endPoint);
        }
    }

    /// <summary>Gets the addresses with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => _endPoints;

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var port in _ports)
        {
            port.Dispose();
        }
    }

    private void Listen(IPEndPoint endPoint)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                Open(endPoint);
                return;
            }
            catch (SocketException taken) when (endPoint.Port != 0 || tries == FreePortTriesMax)
            {
                throw new IOException($"DNS cannot use {endPoint}: {taken.Message}", taken);
            }
            catch (SocketException)
            {
                // The port is free for TCP, but not for UDP.
            }
        }
    }

    /// <summary>Opens the TCP and UDP ports of an address. The address for all of IPv6 also means all of IPv4.</summary>
    private void Open(IPEndPoint endPoint)
    {
        List<IPAddress> addresses = endPoint.Address.Equals(IPAddress.IPv6Any)
            ? Socket.OSSupportsIPv6 ? [IPAddress.Any, IPAddress.IPv6Any] : [IPAddress.Any]
            : [endPoint.Address];
        List<TcpPort> tcp = [];
        List<UdpPort> udp = [];
        try
        {
            var port = endPoint.Port;
            foreach (var address in addresses)
            {
                tcp.Add(new TcpPort(new IPEndPoint(address, port), _responder, TcpStepMax));
                port = tcp[0].EndPoint.Port;
                udp.Add(new UdpPort(new IPEndPoint(address, port), _responder));
            }
        }
        catch
        {
            tcp.ForEach(port => port.Dispose());
            udp.ForEach(port => port.Dispose());
            throw;
        }

        _ports.AddRange(tcp);
        _ports.AddRange(udp);
        _endPoints.AddRange(tcp.Select(port => port.EndPoint));
        tcp.ForEach(port => _ = port.RunAsync());
        udp.ForEach(port => port.Start());
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7211, Level = LogLevel.Information, Message = "answering DNS questions for the domain {Domain} on {EndPoint}")]
        public static partial void Ready(ILogger logger, string domain, IPEndPoint endPoint);
    }
}
