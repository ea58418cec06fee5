using System.Net;

namespace Coordination.Proxy;

/// <summary>The address of a request's client. Behind trusted proxies, it comes from <c>X-Forwarded-For</c>.</summary>
/// <param name="Value">The address.</param>
/// <param name="IsKnown">False if a trusted proxy has reported something else than an address. The value is then that proxy's.</param>
internal sealed record ClientAddress(IPAddress Value, bool IsKnown)
{
    /// <summary>Returns the address that access rules may rely on; null if it is unknown.</summary>
    public static IPAddress? FindKnown(HttpContext context) =>
        context.Features.Get<ClientAddress>()?.IsKnown == false ? null : Find(context);

    /// <summary>Returns the address of the client; null if the connection has none.</summary>
    public static IPAddress? Find(HttpContext context) =>
        context.Features.Get<ClientAddress>()?.Value ?? context.Connection.RemoteIpAddress;

    /// <summary>Returns the address of the client for a log, where an IPv4 address has its usual form also on a port for IPv6.</summary>
    public static string? Describe(HttpContext context) =>
        Find(context) is { } address ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString() : null;

    /// <summary>Records the client of a request that comes from a trusted proxy.</summary>
    public static void Record(HttpContext context, IReadOnlyList<IPNetwork> trusted)
    {
        if (context.Connection.RemoteIpAddress is not { } address || !IsTrusted(address, trusted))
        {
            return;
        }

        // Each proxy appends its peer. Everything before the first stranger was written by that stranger.
        // Quotes have no meaning here: an open quote from the client would otherwise hide the address that the trusted proxy appended.
        var entries = context.Request.Headers[ForwardedTransform.For].ToString()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var i = entries.Length - 1;
        for (; i >= 0 && IsTrusted(address, trusted) && IPEndPoint.TryParse(entries[i], out var peer); i--)
        {
            address = peer.Address;
        }

        context.Features.Set(new ClientAddress(address, IsKnown: i < 0 || !IsTrusted(address, trusted)));
    }

    /// <summary>Returns whether an address is in one of the networks, also in the form that it has on a port for IPv6.</summary>
    public static bool IsTrusted(IPAddress address, IReadOnlyList<IPNetwork> trusted)
    {
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        for (var i = 0; i < trusted.Count; i++)
        {
            if (trusted[i].Contains(address))
            {
                return true;
            }
        }

        return false;
    }
}
