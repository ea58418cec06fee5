using System.Net;
using System.Net.Quic;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy;

/// <summary>Makes Kestrel listen on a URL.</summary>
internal static class ListenAddress
{
    /// <param name="kestrel">The server.</param>
    /// <param name="url">The URL.</param>
    /// <param name="protocols">The protocols of addresses without TLS.</param>
    /// <param name="tls">The TLS settings of <c>https</c> addresses.</param>
    /// <param name="http3">Whether to enable HTTP/3 on <c>https</c> addresses.</param>
    /// <param name="configurePlain">Configures an address without TLS further.</param>
    public static void Listen(
        KestrelServerOptions kestrel, Uri url, HttpProtocols protocols, ServerTls tls, bool http3 = false,
        Action<ListenOptions>? configurePlain = null)
    {
        void Configure(ListenOptions listen)
        {
            if (url.Scheme != Uri.UriSchemeHttps)
            {
                listen.Protocols = protocols;
                configurePlain?.Invoke(listen);
                return;
            }

            listen.Protocols = http3 && HasHttp3 ? HttpProtocols.Http1AndHttp2AndHttp3 : HttpProtocols.Http1AndHttp2;
            tls.UseOn(listen);
        }

        if (url.Host == "[::]")
        {
            kestrel.ListenAnyIP(url.Port, Configure);
        }
        else if (url is { Host: "localhost", Port: 0 })
        {
            // Kestrel cannot choose one free port for both loopback addresses.
            kestrel.Listen(IPAddress.Loopback, 0, Configure);
        }
        else if (url.Host == "localhost")
        {
            kestrel.ListenLocalhost(url.Port, Configure);
        }
        else
        {
            kestrel.Listen(IPAddress.Parse(url.Host.Trim('[', ']')), url.Port, Configure);
        }
    }

    /// <summary>Gets a value that indicates whether this machine supports HTTP/3.</summary>
    public static bool HasHttp3 => (OperatingSystem.IsLinux() || OperatingSystem.IsWindows() || OperatingSystem.IsMacOS())
        && QuicListener.IsSupported;
}
