using System.Net;
using System.Net.Sockets;

namespace Coordination.Recipes;

/// <summary>An address in the network that a web server listens on.</summary>
/// <param name="Scheme">The scheme: <c>http</c> or <c>https</c>.</param>
/// <param name="Host">The host name or IP address.</param>
/// <param name="Port">The port.</param>
internal sealed record ListenAddress(string Scheme, string Host, int Port)
{
    private static readonly string[] Wildcards = ["://*", "://+"];

    /// <summary>ASP.NET Core writes unix sockets and named pipes as URLs of these hosts, with a path instead of a port.</summary>
    private static readonly string[] Files = ["://unix:/", "://pipe:/"];

    private IPAddress? Ip => IPAddress.TryParse(Host, out var address) ? address : null;

    /// <summary>Gets a value that indicates whether the server listens on all addresses of the machine.</summary>
    public bool IsWildcard => IPAddress.Any.Equals(Ip) || IPAddress.IPv6Any.Equals(Ip);

    /// <summary>Gets a value that indicates whether only programs on the same machine can connect.</summary>
    public bool IsLoopback => IsLoopbackHost(Host);

    /// <summary>Gets the kind of addresses that the server listens on; <c>[::]</c> includes those of IPv4.</summary>
    public AddressFamily Family => IPAddress.Any.Equals(Ip) ? AddressFamily.InterNetwork : AddressFamily.Unspecified;

    /// <summary>Returns whether a host name or IP address is a loopback address.</summary>
    public static bool IsLoopbackHost(string host) =>
        IPAddress.TryParse(host, out var ip) ? IPAddress.IsLoopback(ip) : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether the server accepts connections to an address of this machine.</summary>
    public bool Serves(string host) => IsWildcard || Host == host || (IsLoopback && IsLoopbackHost(host));

    /// <summary>Reads a URL as ASP.NET Core writes it. Returns null if it has no port.</summary>
    public static ListenAddress? Find(string url)
    {
        if (Files.Any(file => url.Contains(file, StringComparison.OrdinalIgnoreCase)))
        {
            return null;
        }

        foreach (var wildcard in Wildcards)
        {
            url = url.Replace(wildcard, "://[::]", StringComparison.Ordinal);
        }

        return Uri.TryCreate(url.Trim(), UriKind.Absolute, out var parsed) && parsed.Port > 0
            ? new ListenAddress(parsed.Scheme, parsed.DnsSafeHost, parsed.Port)
            : null;
    }
}
