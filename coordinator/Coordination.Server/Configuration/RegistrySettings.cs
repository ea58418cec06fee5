using System.Net;
using Coordination.Discovery;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings for programs that find services without a library. <see cref="DnsSettings"/> has those of DNS.</summary>
internal static class RegistrySettings
{
    private static readonly SettingSection Section = new(SettingGroup.Member);

    private static readonly SettingForm<IReadOnlyList<IPNetwork>> Networks = new(
        static (GivenSetting given, out IReadOnlyList<IPNetwork> value) =>
        {
            IPNetwork?[] networks = [.. Split(given).Select(CheckNetworks.Find)];
            value = [.. networks.OfType<IPNetwork>()];
            return value.Count == networks.Length ? null : CheckNetworks.Problem;
        },
        static networks => string.Join(',', networks));

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Section.Option(
            "registry-user", SettingForms.Text, static node => node.RegistryUser,
            static (node, value) => node with { RegistryUser = value },
            "User whose roles allow reading the registry, for DNS, lists, health checks and Consul's API; the last two also write. "
                + "Required while authentication is enabled."),
        Section.Option(
            "lists-listen", EndPoints(ListServer.PortDefault), static node => node.ListsListen,
            static (node, value) => node with { ListsListen = value },
            "Addresses that offer lists of services over HTTP, such as 127.0.0.1; port 8601 by default. Everyone who can reach them can "
                + "read the registry."),
        Section.Option(
            "consul-listen", EndPoints(Consul.ConsulOptions.PortDefault), static node => node.ConsulListen,
            static (node, value) => node with { ConsulListen = value },
            "Addresses that offer Consul's HTTP API without TLS, such as 127.0.0.1; port 8500 by default. Without authentication, everyone "
                + "who can reach them can change the registry and the keys below consul/."),
        Section.Option(
            "consul-datacenter", SettingForms.Text, static node => node.ConsulDatacenter,
            static (node, value) => node with { ConsulDatacenter = value }, "Name of the datacenter in Consul's API."),
        Section.Option(
            "check-networks", Networks, static node => node.CheckNetworks, static (node, value) => node with { CheckNetworks = value },
            "Networks in which this member checks the health of instances that declare a check, such as 10.0.0.0/8; the same on all "
                + "members."),
    ];

    /// <summary>Returns the form of addresses to listen on.</summary>
    /// <param name="portDefault">The port of addresses without one.</param>
    public static SettingForm<IReadOnlyList<IPEndPoint>> EndPoints(ushort portDefault) => new(
        (GivenSetting given, out IReadOnlyList<IPEndPoint> value) =>
        {
            IPEndPoint?[] endPoints = [.. Split(given).Select(text => ListenEndPoints.Find(text, portDefault))];
            value = [.. endPoints.OfType<IPEndPoint>()];
            return value.Count == endPoints.Length ? null : ListenEndPoints.Problem;
        },
        static endPoints => string.Join(',', endPoints));

    private static string[] Split(GivenSetting given) =>
        given.Text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
