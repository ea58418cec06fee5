using System.Net;
using System.Net.Sockets;
using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.Server.Tls;
using Coordination.Transport.Links;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Hosting;

/// <summary>A URL that this node listens on, and its port.</summary>
/// <param name="Requested">The URL in the settings.</param>
/// <param name="Port">The port. URLs of one address with and without TLS share it.</param>
internal sealed record PortAddress(Uri Requested, SharedPort Port)
{
    /// <summary>Gets the URL of the bound port for clients on the same machine.</summary>
    public Uri Url
    {
        get
        {
            var isSecured = UrlScheme.IsSecured(Requested);
            if (Port.Bound is UnixDomainSocketEndPoint socket)
            {
                return UnixSocketUrl.Of(socket, isSecured);
            }

            var bound = (IPEndPoint)Port.Bound;
            var isUnspecified = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
            var reachable = isUnspecified ? new IPEndPoint(IPAddress.Loopback, bound.Port) : bound;
            return new Uri($"{(isSecured ? "https" : "http")}://{reachable}");
        }
    }

    /// <summary>Creates the addresses and ports for a list of URLs.</summary>
    /// <param name="urls">The URLs.</param>
    /// <param name="tls">The TLS of the ports; null if no URL needs it.</param>
    /// <param name="servesHttp2">Whether the ports serve HTTP/2.</param>
    /// <param name="tryHandOver">Receives connections that are not HTTP; null for none.</param>
    /// <param name="tryServeOrleans">Receives the connections of Orleans clients; null for none.</param>
    public static IReadOnlyList<PortAddress> Of(
        IReadOnlyList<Uri> urls, PortTls? tls, bool servesHttp2 = true, Func<ConnectionContext, bool>? tryHandOver = null,
        Func<ConnectionContext, bool>? tryServeOrleans = null)
    {
        var ports = new Dictionary<string, SharedPort>();
        List<PortAddress> addresses = [];
        foreach (var url in urls)
        {
            var endPoint = ListenUrls.From(url);

            // With port 0 the system chooses another port for each URL.
            var key = endPoint is IPEndPoint { Port: 0 } ? $"{addresses.Count}" : $"{endPoint}";
            if (!ports.TryGetValue(key, out var port))
            {
                Uri[] sharing = endPoint is IPEndPoint { Port: 0 }
                    ? [url]
                    : [.. urls.Where(other => ListenUrls.From(other).Equals(endPoint))];
                ports[key] = port = new SharedPort(endPoint, tryHandOver)
                {
                    Tls = sharing.Any(UrlScheme.IsSecured) ? tls : null,
                    ServesPlain = !sharing.All(UrlScheme.IsSecured),
                    ServesHttp2 = servesHttp2,
                    TryServeOrleans = tryServeOrleans,
                };
            }

            addresses.Add(new PortAddress(url, port));
        }

        return addresses;
    }
}
