using Coordination.Discovery;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings for programs that find services without a library.</summary>
internal static class RegistrySettings
{
    private static readonly SettingSection Section = new(SettingGroup.Registry);
    private static readonly DiscoveryFlags Shared = new(Section.Title, joinsLists: false);

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Section.Option(
            "registry-user", SettingForms.Text, static node => node.RegistryUser,
            static (node, value) => node with { RegistryUser = value },
            "User whose roles allow reading the registry, for DNS, lists, health checks and Consul's API; the last two also write. "
                + "Required while authentication is enabled, except with the built-in CA."),
        Section.Option(
            "check-networks", CheckNetworks.Form, static node => node.CheckNetworks,
            static (node, value) => node with { CheckNetworks = value },
            "Networks in which this member checks the health of instances that declare a check, such as 10.0.0.0/8; the same on all "
                + "members."),
        .. Shared.All.Cast<IDescribedSetting>(),
    ];

    /// <summary>Returns the options with those of DNS, lists and Consul's API, and reports what the DNS server would refuse.</summary>
    public static NodeOptions Fill(NodeOptions options, SettingValues values, ConfigurationReport report)
    {
        var (dns, lists, consul, datacenter, node, meta) = Shared.Read(values);
        foreach (var (option, problem) in dns.FindProblems())
        {
            report.Refuse($"{values.Describe(Shared.OfDnsOption[option])} {problem}.");
        }

        return options with
        {
            Dns = dns,
            ListsListen = lists,
            ConsulListen = consul,
            ConsulDatacenter = datacenter,
            ConsulNode = node,
            ConsulNodeMeta = meta,
        };
    }
}
