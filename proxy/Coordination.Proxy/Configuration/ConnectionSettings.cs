using System.Net;

namespace Coordination.Proxy;

/// <summary>Settings of connections: TLS, TCP forwarding and trusted proxies.</summary>
internal static class ConnectionSettings
{
    private const string AnyAddress = "*";

    public static IReadOnlyList<Setting> All { get; } =
    [
        ProxySetting.List(
            "tls-cert", "FILE", "Certificates for https URLs, each followed by its intermediate certificates; the first one is used for "
                + "names that match no other.",
            "cannot be read", text => text, (settings, files) => settings.TlsCertificateFiles = files),
        ProxySetting.List(
            "tls-key", "FILE", "The keys of the certificates, in the same order; none if the certificates' files contain them.",
            "cannot be read", text => text, (settings, files) => settings.TlsKeyFiles = files),
        ProxySetting.Text(
            "tls-client-ca", "FILE", "The trusted CA certificates for clients, which then need a certificate; none by default.",
            (settings, text) => settings.TlsClientAuthorityFile = NullIfEmpty(text)),
        ProxySetting.Text(
            "secret-key-file", "FILE",
            "Enables the automatic certificates of the document. The file has the keys that encrypt them in the store, the same on all "
                + "proxies; create it with 'openssl rand -hex 32'.",
            (settings, text) => settings.SecretKeyFile = NullIfEmpty(text)),
        ProxySetting.Text(
            "acme-ca", "FILE", "The trusted CA certificates for a private ACME server; those of the system by default.",
            (settings, text) => settings.AcmeAuthorityFile = NullIfEmpty(text)),
        ProxySetting.Boolean(
            "http3", "Whether https URLs also support HTTP/3, if the machine has libmsquic; false by default.",
            (settings, isTaken) => settings.Http3 = isTaken),
        ProxySetting.List(
            "trusted-proxies", "NETWORK",
            "Networks of proxies in front of this one, such as 10.0.0.0/8, whose X-Forwarded- headers are kept; "
                + "none by default.",
            "is not a list of networks such as 10.0.0.0/8", text => FindNetwork(text) is { } network ? new Boxed(network) : null,
            (settings, networks) => ProxySetting.Replace(settings.Proxy.TrustedProxies, networks.Select(boxed => boxed.Network))),
        ProxySetting.List(
            "proxy-protocol-from", "NETWORK",
            "Networks of load balancers whose connections must begin with a header of the PROXY protocol, version 1 or 2; none by default.",
            "is not a list of networks such as 10.0.0.0/8", text => FindNetwork(text) is { } network ? new Boxed(network) : null,
            (settings, networks) => settings.ProxyProtocolFrom = [.. networks.Select(boxed => boxed.Network)]),
        ProxySetting.List(
            "proxy-protocol-ports", "PORT", "The ports that require this header; all of --listen, --listen-http2 and --tcp by default.",
            "is not a list of ports such as 80,443", text => FindEndPoint($"{AnyAddress}:{text}"),
            (settings, endPoints) => settings.ProxyProtocolPorts = [.. endPoints.Select(endPoint => endPoint.Port)]),
        ProxySetting.List(
            "tcp", "HOST:PORT=SERVICE",
            "Ports whose TCP connections are forwarded to the instances of a service. SERVICE/role=follower selects a role, and "
                + "SERVICE/port=NAME a named port.",
            "is not a list of addresses with services, such as 127.0.0.1:5432=postgres, [::1]:5432=postgres or *:5432=postgres",
            FindRoute, (settings, routes) => ProxySetting.Replace(settings.Proxy.TcpRoutes, routes)),
        ProxySetting.Duration(
            "tcp-idle-timeout", "How long a forwarded connection may transfer no data; 1h by default, 0s for no limit.",
            (settings, time) => settings.Proxy.TcpIdleTimeout = time),
        ProxySetting.List(
            "store-listen", "URL", "URLs for clients of the store, such as etcdctl: their connections are forwarded to members of the "
                + "cluster.",
            "is not a list of URLs without a path, such as http://127.0.0.1:23790", FindStoreAddress,
            (settings, endPoints) => ProxySetting.Replace(settings.Proxy.StoreListen, endPoints)),
        .. ForTls("coordinator", "coordinators", (settings, change) =>
            settings.Proxy.CoordinatorTls = change(settings.Proxy.CoordinatorTls ?? new TlsFiles())),
        .. ForTls("upstream", "instances with https", (settings, change) =>
            settings.Proxy.UpstreamTls = change(settings.Proxy.UpstreamTls ?? new TlsFiles())),
    ];

    /// <summary>Parses an address to listen on, <c>HOST:PORT</c>; null if it is invalid.</summary>
    public static IPEndPoint? FindEndPoint(string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(text.AsSpan(colon + 1), out var port))
        {
            return null;
        }

        return text[..colon] switch
        {
            AnyAddress => new IPEndPoint(IPAddress.IPv6Any, port),
            "localhost" => new IPEndPoint(IPAddress.Loopback, port),
            var host when IPAddress.TryParse(host.Trim('[', ']'), out var address) => new IPEndPoint(address, port),
            _ => null,
        };
    }

    private static IEnumerable<Setting> ForTls(
        string prefix, string servers, Action<ProxySettings, Func<TlsFiles, TlsFiles>> change) =>
    [
        ProxySetting.Text(
            $"{prefix}-ca", "FILE", $"The trusted CA certificates for {servers}; those of the system by default.",
            (settings, text) => change(settings, files => files with { AuthorityFile = NullIfEmpty(text) })),
        ProxySetting.Text(
            $"{prefix}-cert", "FILE", $"The client certificate for {servers}; none by default.",
            (settings, text) => change(settings, files => files with { CertificateFile = NullIfEmpty(text) })),
        ProxySetting.Text(
            $"{prefix}-key", "FILE", "The key of that certificate; by default in the same file.",
            (settings, text) => change(settings, files => files with { KeyFile = NullIfEmpty(text) })),
        ProxySetting.Text(
            $"{prefix}-server-name", "NAME", $"The name in the certificates of {servers}; that of the address by default.",
            (settings, text) => change(settings, files => files with { ServerName = NullIfEmpty(text) })),
    ];

    private static TcpRoute? FindRoute(string text) =>
        text.Split('=', 2) is [var listen, { Length: > 0 } service] && FindEndPoint(listen) is { } endPoint
            ? new TcpRoute(endPoint, service)
            : null;

    private static IPEndPoint? FindStoreAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && (url.Scheme == Uri.UriSchemeHttp || url.Scheme == Uri.UriSchemeHttps)
            && url.PathAndQuery == "/"
            ? FindEndPoint($"{url.Host}:{url.Port}")
            : null;

    private static IPNetwork? FindNetwork(string text) =>
        IPNetwork.TryParse(text, out var network) ? network
            : IPAddress.TryParse(text, out var address) ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : null;

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    /// <summary>A network as a reference type, which <c>ProxySetting.List</c> needs.</summary>
    private sealed record Boxed(IPNetwork Network);
}
