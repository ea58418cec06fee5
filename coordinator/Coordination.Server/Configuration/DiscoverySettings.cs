using System.Net;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings for discovery, with which a new member finds its cluster.</summary>
internal static class DiscoverySettings
{
    private static readonly SettingSection Section = new(SettingGroup.Bootstrap);
    private static readonly DiscoveryOptions Default = new();

    private static readonly SettingForm<Uri?> OptionalUrl = new(ParseUrl, static url => url?.OriginalString ?? string.Empty);
    private static readonly SettingForm<IPEndPoint?> Server = new(ParseServer, static server => server?.ToString() ?? string.Empty);
    private static readonly SettingForm<IReadOnlyList<Uri>> Urls = UrlForms.Advertised with { Parse = ParseEndpoints };

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Section.Option(
            "discovery-srv", SettingForms.Text, static node => Of(node).SrvDomain,
            static (node, value) => node with { Discovery = Of(node) with { SrvDomain = value } },
            "Domain with the DNS SRV records of the initial members, in place of --initial-cluster."),
        Section.Option(
            "discovery-srv-name", SettingForms.Text, static node => Of(node).SrvName,
            static (node, value) => node with { Discovery = Of(node) with { SrvName = value } },
            "Suffix of the records' names: with x, the node looks for _etcd-server-x and _etcd-server-ssl-x."),
        Section.Option(
            "discovery-srv-server", Server, static node => Of(node).SrvServer,
            static (node, value) => node with { Discovery = Of(node) with { SrvServer = value } },
            "Address and port of the DNS server for these records, such as 10.0.0.53:53; empty for those of the system."),
        Section.Option(
            "discovery", OptionalUrl, static node => Of(node).Url,
            static (node, value) => node with { Discovery = Of(node) with { Url = value } },
            "URL of the new cluster's directory in the v2 API of another cluster, such as http://10.0.0.1:2379/v2/keys/TOKEN. In place of "
                + "--initial-cluster."),
        Section.Option(
            "discovery-proxy", OptionalUrl, static node => Of(node).ProxyUrl,
            static (node, value) => node with { Discovery = Of(node) with { ProxyUrl = value } },
            "HTTP proxy for --discovery."),
        Section.Option(
            "discovery-token", SettingForms.Text, static node => Of(node).Token,
            static (node, value) => node with { Discovery = Of(node) with { Token = value } },
            "Token of the new cluster in another cluster, where members find each other. In place of --initial-cluster."),
        Section.Option(
            "discovery-endpoints", Urls, static node => Of(node).Endpoints,
            static (node, value) => node with { Discovery = Of(node) with { Endpoints = value } },
            "Client URLs of that other cluster, separated by commas."),
        Section.Option(
            "discovery-request-timeout", SettingForms.Duration(TimeSpan.FromMilliseconds(10)), static node => Of(node).RequestTimeout,
            static (node, value) => node with { Discovery = Of(node) with { RequestTimeout = value } },
            "Timeout of a request to it."),
        Section.Option(
            "discovery-user", SettingForms.Text, static node => Of(node).UserName,
            static (node, value) => node with { Discovery = Of(node) with { UserName = value } },
            "User in the other cluster, as NAME or NAME:PASSWORD."),
        Section.Option(
            "discovery-password", SettingForms.Text, static node => Of(node).Password,
            static (node, value) => node with { Discovery = Of(node) with { Password = value } },
            "Password of --discovery-user."),
        Section.Option(
            "discovery-cert", SettingForms.Text, static node => Of(node).CertificateFile,
            static (node, value) => node with { Discovery = Of(node) with { CertificateFile = value } },
            "File with the client certificate for it."),
        Section.Option(
            "discovery-key", SettingForms.Text, static node => Of(node).KeyFile,
            static (node, value) => node with { Discovery = Of(node) with { KeyFile = value } },
            "File with the key of --discovery-cert."),
        Section.Option(
            "discovery-cacert", SettingForms.Text, static node => Of(node).AuthorityFile,
            static (node, value) => node with { Discovery = Of(node) with { AuthorityFile = value } },
            "File with its trusted CA certificates; empty for those of the system."),
        Section.Option(
            "discovery-insecure-skip-tls-verify", SettingForms.Boolean, static node => Of(node).SkipsCertificateChecks,
            static (node, value) => node with { Discovery = Of(node) with { SkipsCertificateChecks = value } },
            "Whether its certificates are accepted without a check."),
    ];

    /// <summary>
    /// Returns the options as discovery uses them; null if <c>--initial-cluster</c> lists the members. Refuses contradictions.
    /// </summary>
    public static DiscoveryOptions? Complete(DiscoveryOptions? given, SettingValues values, ConfigurationReport report)
    {
        var options = given ?? Default;
        var usesCluster = options.Token.Length > 0 || options.Endpoints.Count > 0;
        var ways = (options.SrvDomain.Length > 0 ? 1 : 0) + (usesCluster ? 1 : 0) + (options.Url is null ? 0 : 1);
        if (ways == 0)
        {
            return null;
        }

        if (ways > 1 || values.IsGiven(ClusteringSettings.InitialCluster))
        {
            report.Refuse(
                "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\", "
                + "\"discovery-token\" with \"discovery-endpoints\", or \"discovery-srv\".");
        }
        else if (usesCluster && (options.Token.Length == 0 || options.Endpoints.Count == 0))
        {
            report.Refuse("--discovery-token and --discovery-endpoints belong together; one of them is missing.");
        }

        return options.UserName.Split(':', 2) is [var name, var password] ? options with { UserName = name, Password = password } : options;
    }

    private static DiscoveryOptions Of(NodeOptions node) => node.Discovery ?? Default;

    private static string? ParseUrl(GivenSetting given, out Uri? value)
    {
        value = null;
        return given.Text.Length == 0
            || (Uri.TryCreate(given.Text, UriKind.Absolute, out value) && value.Scheme is "http" or "https")
                ? null
                : "must be a URL with http or https";
    }

    private static string? ParseServer(GivenSetting given, out IPEndPoint? value)
    {
        value = null;
        return given.Text.Length == 0 || (IPEndPoint.TryParse(given.Text, out value) && value.Port != 0)
            ? null
            : "must be an IP address and a port, such as 10.0.0.53:53";
    }

    /// <summary>As in etcd, an address without a scheme has no TLS.</summary>
    private static string? ParseEndpoints(GivenSetting given, out IReadOnlyList<Uri> value)
    {
        value = [];
        if (given.Text.Length == 0)
        {
            return null;
        }

        var urls = given.Text.Split(',', StringSplitOptions.TrimEntries)
            .Select(static text => text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}");
        return UrlForms.Advertised.Parse(given with { Text = string.Join(',', urls) }, out value);
    }
}
