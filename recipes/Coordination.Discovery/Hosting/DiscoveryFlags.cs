using System.Collections.ObjectModel;
using System.Net;
using Coordination.Programs;

namespace Coordination.Discovery;

/// <summary>The flags of DNS, lists and Consul's API, for the server and the proxy. Immutable.</summary>
internal sealed class DiscoveryFlags
{
    private const ushort ResolverPort = 53;

    /// <summary>Consul's own flag has a colon between key and value.</summary>
    private static readonly SettingForm<IReadOnlyDictionary<string, string>> Pairs = new(
        static (GivenSetting given, out IReadOnlyDictionary<string, string> value) =>
        {
            const StringSplitOptions Options = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
            var pairs = given.Text.Split(',', Options).Select(static pair => pair.Split(['=', ':'], 2, StringSplitOptions.TrimEntries));
            value = pairs.GroupBy(static pair => pair[0]).ToDictionary(static same => same.Key, static same => same.Last()[^1]);
            return pairs.All(static pair => pair is [{ Length: > 0 }, _]) ? null : "is not a list of pairs such as rack=r1,os=linux";
        },
        static pairs => string.Join(',', pairs.Select(static pair => $"{pair.Key}={pair.Value}")));

    private readonly List<Setting> _all = [];
    private readonly Func<SettingValues, DiscoveryHostOptions> _read;

    /// <summary>Initializes the flags of a program.</summary>
    /// <param name="group">The section of its help text.</param>
    /// <param name="joinsLists">Whether the addresses of a repeated flag are joined. Otherwise the last flag counts.</param>
    public DiscoveryFlags(string group, bool joinsLists)
    {
        var defaults = new DnsOptions();
        var dns = AddListen(
            "dns-listen", DnsOptions.PortDefault, "Addresses where services are found by DNS",
            "Everyone who can reach them can read the registry.");
        var domain = Add("dns-domain", SettingForms.RequiredText, defaults.Domain, "Domain of the services' names.");
        var timeToLive = Add(
            "dns-ttl", SettingForms.Duration(TimeSpan.Zero), defaults.TimeToLive,
            "Time that clients may keep a reply, in whole seconds. Services can have their own value.");
        var zone = Add("dns-zone", SettingForms.OptionalText, defaults.Zone, "Zone whose instances come first in replies.");
        var replies = Add(
            "dns-replies-per-second", SettingForms.Int32(0, int.MaxValue), defaults.RepliesPerSecond,
            "Rate limit for UDP replies to each client network, per second. Above it, clients must use TCP; 0 for no limit.");
        var udpSize = Add(
            "dns-udp-size", SettingForms.Int32(0, int.MaxValue), defaults.UdpReplyBytes,
            "Size of the largest UDP reply to another machine, in bytes.");
        var forward = Add(
            "dns-forward", ListenEndPoints.Form(ResolverPort), defaults.Forward,
            "Resolvers that answer questions for other domains, such as 10.0.0.53. Without them, these are refused.", joinsLists);
        var forwardClients = Add(
            "dns-forward-clients", CheckNetworks.Form, defaults.ForwardClients,
            "Networks whose questions are forwarded, besides those from loopback addresses.", joinsLists);
        var lists = AddListen(
            "lists-listen", ListServer.PortDefault, "Addresses that offer lists of services over HTTP",
            "Everyone who can reach them can read the registry.");
        var consul = AddListen(
            "consul-listen", DiscoveryHostOptions.ConsulPortDefault, "Addresses that offer Consul's HTTP API without TLS",
            "Without authentication, everyone who can reach them can change the registry and the keys below consul/.");
        var datacenter = Add(
            "consul-datacenter", SettingForms.Text, DiscoveryHostOptions.ConsulDatacenterDefault,
            "Name of the datacenter in Consul's API.");
        var node = Add(
            "consul-node", SettingForms.OptionalText, null,
            "Name of this agent's node in Consul's API; by default the name of the member, or the host name of the proxy.");
        var meta = Add(
            "consul-node-meta", Pairs, ReadOnlyDictionary<string, string>.Empty, "Metadata of this agent's node, such as rack=r1,os=linux.",
            joinsLists);

        OfDnsOption = new Dictionary<string, Setting>
        {
            [nameof(DnsOptions.Domain)] = domain,
            [nameof(DnsOptions.TimeToLive)] = timeToLive,
            [nameof(DnsOptions.RepliesPerSecond)] = replies,
            [nameof(DnsOptions.UdpReplyBytes)] = udpSize,
            [nameof(DnsOptions.Forward)] = forward,
        };
        _read = values => new DiscoveryHostOptions(
            new DnsOptions
            {
                Listen = values.Get(dns),
                Domain = values.Get(domain),
                TimeToLive = values.Get(timeToLive),
                Zone = values.Get(zone),
                RepliesPerSecond = values.Get(replies),
                UdpReplyBytes = values.Get(udpSize),
                Forward = values.Get(forward),
                ForwardClients = values.Get(forwardClients),
            },
            values.Get(lists), values.Get(consul), values.Get(datacenter), values.Get(node), values.Get(meta));

        Setting<IReadOnlyList<IPEndPoint>> AddListen(string name, ushort port, string purpose, string risk) => Add(
            name, ListenEndPoints.Form(port), [], $"{purpose}, such as 127.0.0.1; port {port} by default. {risk}", joinsLists);

        Setting<T> Add<T>(string name, SettingForm<T> form, T value, string help, bool isJoined = false)
        {
            var flag = new Setting<T>(name, form, value)
            {
                Group = group,
                DefaultText = form.Write(value),
                Help = help,
                IsJoined = isJoined,
            };
            _all.Add(flag);
            return flag;
        }
    }

    /// <summary>Gets the flags in the order of the help text.</summary>
    public IReadOnlyList<Setting> All => _all;

    /// <summary>Gets the flag of each option that <see cref="DnsOptions.FindProblems"/> can name.</summary>
    public IReadOnlyDictionary<string, Setting> OfDnsOption { get; }

    /// <summary>Returns the options, with defaults for the flags that were not given.</summary>
    public DiscoveryHostOptions Read(SettingValues values) => _read(values);
}
