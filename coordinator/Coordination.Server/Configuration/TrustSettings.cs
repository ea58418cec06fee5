using System.Net;
using Coordination.Formats;
using Coordination.Server.Kubernetes;
using Coordination.Server.Trust;
using Coordination.Transport.Links;

namespace Coordination.Server.Configuration;

/// <summary>Declares <c>--init</c>, <c>--join</c> and <c>--kubernetes-secret</c>, and derives the other settings from them.</summary>
internal static class TrustSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Security);

    private static readonly Setting<bool> Init = Section.Part(
        "init", SettingForms.Boolean, false,
        "Create a cluster with a built-in CA, TLS and users, unless this member has data.");

    private static readonly Setting<string?> Join = Section.Part(
        "join", SettingForms.OptionalText, null,
        "Token from 'coordctl token create', or a file with it. Joins its cluster, unless this member has data.");

    private static readonly Setting<string?> Address = Section.Part(
        "address", SettingForms.OptionalText, null,
        "With --init or --join: IP address or host name of this machine. The name and the URLs follow from it.");

    private static readonly Setting<string?> Cluster = Section.Part(
        "cluster-address", SettingForms.OptionalText, null,
        "With --init: DNS name that leads to any member, as HOST or HOST:PORT. Certificates, connection settings and tokens include it.");

    private static readonly Setting<TimeSpan> Lifetime = Section.Part(
        "certificate-lifetime", SettingForms.Duration(TimeSpan.FromSeconds(5)), TimeSpan.FromDays(30),
        "With --init or --join: time for which this member's certificate is valid. It is renewed after a third.");

    private static readonly Setting<IReadOnlyList<string>> Hosts = Section.Part(
        "certificate-hosts", SettingForms.WordsOrNone, [],
        "With --init or --join: further host names and IP addresses for this member's certificate, such as those of a balancer.");

    private static readonly Setting<string?> Secret = Section.Part(
        "kubernetes-secret", SettingForms.OptionalText, null,
        "In a StatefulSet, instead of --init and --join: NAMESPACE/NAME of an empty Secret. The first pod creates the cluster, and saves "
            + "a join token there.");

    private static readonly Setting<string?> Service = Section.Part(
        "kubernetes-service", SettingForms.OptionalText, null,
        "With --kubernetes-secret: https URL of the Service for clients. Pods join through it, and their certificates include its host.");

    private static readonly Setting<IReadOnlyList<string>> Seeds = Section.Part(
        "peer-seeds", SettingForms.WordsOrNone, [],
        "With --init or --join: the current addresses of the members, as HOST or HOST:PORT. Needed only if all of them have moved.");

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } = [Init, Join, Address, Cluster, Lifetime, Hosts, Secret, Service, Seeds];

    /// <summary>Sets the values that follow from these settings, unless they are given.</summary>
    public static void Imply(SettingValues values, ConfigurationReport report)
    {
        if (FindMode(values) is not { } mode)
        {
            if (values.Get(Address) is not null)
            {
                report.Note($"{values.Describe(Address)} has no effect without --init or --join.");
            }

            if (values.Get(Cluster) is not null)
            {
                report.Note($"{values.Describe(Cluster)} has no effect without --init.");
            }

            foreach (var list in new[] { Hosts, Seeds }.Where(list => values.Get(list).Count > 0))
            {
                report.Note($"{values.Describe(list)} has no effect without --init or --join.");
            }

            return;
        }

        // The second member is a learner until the third one runs. Orleans clients would reach the silo itself without a user.
        var source = new GivenSetting(SettingSource.Flag, $"--{mode.Name}", mode.Name, string.Empty);
        Imply(values, ClusteringSettings.LearnersMax, 2, source);
        Imply(values, ClusteringSettings.Gateway, OrleansGateway.Off, source);
        if (values.Get(Address)?.Trim() is not { } address)
        {
            return;
        }

        var isNumeric = IPAddress.TryParse(address, out var parsed);
        if (!IsHost(address) || IPAddress.Any.Equals(parsed) || IPAddress.IPv6Any.Equals(parsed))
        {
            report.Refuse($"{values.Describe(Address)} must be one IP address or host name of this machine, without a scheme or port.");
            return;
        }

        var host = new UriBuilder(Uri.UriSchemeHttps, address).Uri.Host;
        var listened = isNumeric || host == "localhost" ? host : "0.0.0.0";
        source = new GivenSetting(SettingSource.Flag, $"--{Address.Name}", Address.Name, address);
        Imply(values, MemberSettings.Name, host, source);
        Imply(values, MemberSettings.AdvertiseClientUrls, [new Uri($"https://{host}:2379")], source);
        Imply(values, ClusteringSettings.AdvertisePeerUrls, [new Uri($"https://{host}:2380")], source);
        Imply(values, MemberSettings.ListenClientUrls, [new Uri($"https://{listened}:2379")], source);
        Imply(values, MemberSettings.ListenPeerUrls, [new Uri($"https://{listened}:2380")], source);
    }

    /// <summary>Returns the options with the files of the built-in CA, if the member uses it.</summary>
    public static NodeOptions Fill(NodeOptions options, SettingValues values, ConfigurationReport report)
    {
        if (FindMode(values) is not { } mode)
        {
            return options;
        }

        Check(options, values, mode, report);
        var folder = new TrustFolder(options.DataDirectory);
        return options with
        {
            Trust = new TrustOptions(values.Get(Join)?.Trim(), values.Get(Lifetime), FindPod(values))
            {
                Hosts = [.. values.Get(Hosts).Where(IsHost).Select(static host => new UriBuilder(Uri.UriSchemeHttps, host).Uri.IdnHost)],
                ClusterUrl = FindClusterUrl(values),
            },
            ClientTls = options.ClientTls with { CertificateFile = folder.MemberFile, KeyFile = folder.MemberFile },
            PeerSeeds = [.. values.Get(Seeds).Select(FindSeed).OfType<Uri>()],
            PeerTls = options.PeerTls with
            {
                CertificateFile = folder.MemberFile,
                KeyFile = folder.MemberFile,
                AuthorityFile = folder.TrustedFile,
                RequireClientCertificate = true,

                // Only members have certificates of this CA, and each can issue one for any address.
                SkipAddressCheck = true,
            },
        };
    }

    /// <summary>An empty token beside an address is a mistake, such as an unset variable. It must not start an open cluster.</summary>
    private static Setting? FindMode(SettingValues values) =>
        values.Get(Init) ? Init
        : values.IsGiven(Join) && (values.Get(Join) ?? values.Get(Address)) is not null ? Join
        : (values.Get(Secret) ?? values.Get(Service)) is not null ? Secret
        : null;

    private static string? FindClusterUrl(SettingValues values) => ClusterAddress.FindUrl(values.Get(Cluster)?.Trim() ?? "");

    private static PodOptions? FindPod(SettingValues values) =>
        values.Get(Secret)?.Trim() is { } secret && secret.Split('/') is [[_, ..], [_, ..]]
        && secret.All(static letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.' or '/')
        && Uri.TryCreate(values.Get(Service)?.Trim(), UriKind.Absolute, out var service) && IsHttps(service)
            ? new PodOptions(secret, service)
            : null;

    private static void Imply<T>(SettingValues values, Setting<T> setting, T value, GivenSetting source)
    {
        if (!values.IsGiven(setting))
        {
            _ = values.TryAdd(setting, value, source, out _);
        }
    }

    private static void Check(NodeOptions options, SettingValues values, Setting mode, ConfigurationReport report)
    {
        (bool IsBroken, string Rule)[] rules =
        [
            (mode == Init && values.Get(Join) is not null, "and --join exclude each other; use --init only for the first member"),
            (mode != Secret && values.Get(Secret) is not null, "and --kubernetes-secret exclude each other"),
            (mode == Secret && FindPod(values) is null, "must be NAMESPACE/NAME, and needs an https URL in --kubernetes-service"),
            (mode == Join && string.IsNullOrWhiteSpace(values.Get(Join)), "is empty; give the output of 'coordctl token create'"),
            (
                !options.ListenPeerUrls.Concat(options.InitialAdvertisePeerUrls).Concat(options.AdvertiseClientUrls).All(IsHttps),
                "needs --address, the IP address or host name of this machine. Peer URLs and advertised URLs must begin with https://"),
            (
                options.ListenClientUrls.Any(static url => !UrlScheme.IsSecured(url) && !UrlScheme.IsSocket(url) && !url.IsLoopback),
                "allows http:// in --listen-client-urls only for loopback addresses; use https://"),
            (
                options.ClientTls.HasCertificate || options.PeerTls.HasCertificate || options.PeerTls.AuthorityFile is not null
                || options.PeerTls.OutgoingCertificateFile is not null,
                "uses the built-in CA; remove the flags for this member's certificates, for auto-tls, and --peer-trusted-ca-file"),
            (
                values.IsGiven(ClusteringSettings.InitialCluster) || options.InitialClusterState != InitialClusterState.New
                || options.Discovery is not null || options.Witness is not null,
                "finds the members itself; remove --initial-cluster, --initial-cluster-state, --witness and the flags for discovery"),
            (values.Get(Seeds).Any(static seed => FindSeed(seed) is null), "needs HOST or HOST:PORT in --peer-seeds, without a scheme"),
            (values.Get(Lifetime) > TimeSpan.FromDays(3660), "allows a --certificate-lifetime of at most ten years"),
            (!values.Get(Hosts).All(IsHost), "needs host names or IP addresses in --certificate-hosts, without a scheme, port or wildcard"),
            (values.Get(Cluster) is not null && FindClusterUrl(values) is null, $"needs --cluster-address as {ClusterAddress.Form}"),
        ];

        // Without the value, which can be a token.
        foreach (var (_, rule) in rules.Where(static rule => rule.IsBroken))
        {
            report.Refuse($"--{mode.Name} {rule}.");
        }
    }

    private static Uri? FindSeed(string text) =>
        IsHost(text) ? new UriBuilder(Uri.UriSchemeHttps, text, 2380).Uri
        : Uri.TryCreate($"https://{text}", UriKind.Absolute, out var url) && url is { PathAndQuery: "/", UserInfo: "" }
            && text.EndsWith($":{url.Port}", StringComparison.Ordinal) ? url
        : null;

    private static bool IsHost(string text) =>
        Uri.CheckHostName(text) != UriHostNameType.Unknown && !text.Contains("]:", StringComparison.Ordinal);

    private static bool IsHttps(Uri url) => url.Scheme == Uri.UriSchemeHttps;
}
