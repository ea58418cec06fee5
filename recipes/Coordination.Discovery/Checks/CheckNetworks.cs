using System.Net;
using System.Net.Sockets;

namespace Coordination.Discovery;

/// <summary>
/// The networks in which instances may be checked. A check makes this machine connect to an address that any client of the registry can
/// write, so only the networks that the operator lists are allowed. Immutable.
/// </summary>
/// <param name="allowed">The networks.</param>
internal sealed class CheckNetworks(IReadOnlyList<IPNetwork> allowed)
{
    /// <summary>The form of a setting with networks.</summary>
    public static readonly SettingForm<IReadOnlyList<IPNetwork>> Form = new(
        static (GivenSetting given, out IReadOnlyList<IPNetwork> value) =>
        {
            var parts = given.Text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            value = [.. parts.Select(Find).OfType<IPNetwork>()];
            return value.Count == parts.Length ? null : "is not a list of networks such as 10.0.0.0/8 or 10.0.0.7";
        },
        static networks => string.Join(',', networks));

    private const int V4Offset = 12;

    /// <summary>IPv6 networks whose addresses end with the IPv4 address that they stand for: NAT64, and IPv4-compatible ones.</summary>
    private static readonly IPNetwork[] Translated = [IPNetwork.Parse("64:ff9b::/96"), IPNetwork.Parse("::/96")];

    /// <summary>
    /// Networks that are never allowed: link-local addresses, where clouds offer credentials to their machines, and addresses that belong
    /// to no machine. The system connects to 0.0.0.0 as if it were 127.0.0.1.
    /// </summary>
    private static readonly IPNetwork[] Refused =
    [
        IPNetwork.Parse("169.254.0.0/16"), IPNetwork.Parse("fe80::/10"), IPNetwork.Parse("0.0.0.0/8"), IPNetwork.Parse("224.0.0.0/3"),
        IPNetwork.Parse("ff00::/8"), IPNetwork.Parse("::/128"),
    ];

    /// <summary>Parses a network or a single address. Returns null if it is invalid.</summary>
    public static IPNetwork? Find(string text)
    {
        if (AddressNames.FindAddress(text) is { } address)
        {
            return new IPNetwork(address, address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128);
        }

        return text.Contains('/', StringComparison.Ordinal) && IPNetwork.TryParse(text, out var network) ? network : null;
    }

    /// <summary>
    /// Returns whether an instance with this address may be checked. Addresses of this machine need a network that has no others, since
    /// services that trust their own machine listen on them.
    /// </summary>
    public bool IsAllowed(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6)
        {
            address = address.MapToIPv4();
        }

        if (Array.Exists(Refused, network => network.Contains(address)))
        {
            return false;
        }

        if (!IPAddress.IsLoopback(address) && Array.Exists(Translated, network => network.Contains(address))
            && !IsAllowed(new IPAddress(address.GetAddressBytes().AsSpan(V4Offset))))
        {
            return false;
        }

        return allowed.Any(network =>
            network.Contains(address) && (!IPAddress.IsLoopback(address) || IPAddress.IsLoopback(network.BaseAddress)));
    }
}
