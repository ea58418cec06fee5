using System.Net;

namespace Coordination.Discovery;

/// <summary>
/// Settings of the DNS server, with which programs find services without a library. Everyone who can reach its ports can read the registry.
/// </summary>
public sealed record DnsOptions
{
    /// <summary>The port of addresses that are given without one.</summary>
    internal const int PortDefault = 8600;

    /// <summary>Leaves room for the longest names below the domain: those of services in a reverse reply, and of IPv6 addresses.</summary>
    private const int DomainSizeMax = 120;

    private static readonly TimeSpan TimeToLiveMax = TimeSpan.FromDays(1);

    /// <summary>Gets the addresses to listen on, each with UDP and TCP; none to turn the server off.</summary>
    /// <value>The default is none.</value>
    public IReadOnlyList<IPEndPoint> Listen { get; init; } = [];

    /// <summary>Gets the domain of all names.</summary>
    /// <value>The default is <c>coordination</c>.</value>
    public string Domain { get; init; } = "coordination";

    /// <summary>Gets how long clients may keep a reply, in whole seconds. Services can have their own value in their metadata.</summary>
    /// <value>The default is 1 second.</value>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the zone whose instances come first in replies; null for none.</summary>
    /// <value>The default is null.</value>
    public string? Zone { get; init; }

    /// <summary>
    /// Gets the number of UDP replies in a second to each network of clients: 256 addresses of IPv4, or a /56 of IPv6. Clients beyond it
    /// are asked to use TCP. It does not apply to the same machine; 0 for no limit.
    /// </summary>
    /// <value>The default is 1,000.</value>
    public int RepliesPerSecond { get; init; } = 1_000;

    /// <summary>
    /// Gets the size of the largest UDP reply to other machines in bytes, from 512 to 8,192. Larger replies can be lost on the way.
    /// </summary>
    /// <value>The default is 1,232.</value>
    public int UdpReplyBytes { get; init; } = 1_232;

    /// <summary>Gets the resolvers that answer questions for other domains, in the order in which they are asked.</summary>
    /// <value>The default is none: these questions are refused.</value>
    public IReadOnlyList<IPEndPoint> Forward { get; init; } = [];

    /// <summary>Gets the networks whose questions are forwarded, besides those from loopback addresses.</summary>
    /// <value>The default is none.</value>
    public IReadOnlyList<IPNetwork> ForwardClients { get; init; } = [];

    /// <summary>Gets the datacenter that Consul's names can contain.</summary>
    internal string Datacenter { get; init; } = DiscoveryHostOptions.ConsulDatacenterDefault;

    /// <summary>Returns the names of the invalid options, each with what its value must be.</summary>
    internal IEnumerable<(string Option, string Problem)> FindProblems()
    {
        if (DnsName.Encode(Domain) is not { Length: <= DomainSizeMax })
        {
            yield return (nameof(Domain), "must be a domain name of at most 118 characters");
        }

        if (TimeToLive < TimeSpan.Zero || TimeToLive > TimeToLiveMax || TimeToLive.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            yield return (nameof(TimeToLive), "must be a number of whole seconds, up to a day");
        }

        if (Forward.Any(resolver => Listen.Any(own => own.Port == resolver.Port && (own.Address.Equals(resolver.Address)
            || (IPAddress.IsLoopback(resolver.Address) && own.Address.GetAddressBytes().All(static part => part == 0))))))
        {
            yield return (nameof(Forward), "must not be this server");
        }

        if (RepliesPerSecond < 0)
        {
            yield return (nameof(RepliesPerSecond), "must not be negative");
        }

        if (UdpReplyBytes is < DnsQueryReader.ReplySizeMin or > DnsResponder.UdpReplyMax)
        {
            yield return (nameof(UdpReplyBytes), $"must be from {DnsQueryReader.ReplySizeMin} to {DnsResponder.UdpReplyMax}");
        }
    }
}
