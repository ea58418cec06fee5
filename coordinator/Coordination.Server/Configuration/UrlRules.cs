using System.Net;
using Coordination.Replication.Directories;
using Coordination.Server.Listening;
using Coordination.Transport.Links;

namespace Coordination.Server.Configuration;

/// <summary>The rules between several URLs.</summary>
internal static class UrlRules
{
    public static void Check(NodeOptions options, SettingValues values, ConfigurationReport report)
    {
        if (values.IsGiven(MemberSettings.ListenClientUrls) && !values.IsGiven(MemberSettings.AdvertiseClientUrls))
        {
            report.Refuse(
                $"{values.Describe(MemberSettings.ListenClientUrls)} needs --advertise-client-urls with it: the URLs at which clients "
                + "reach this member.");
        }

        if (options.AdvertiseClientUrls.Any(IsUnspecified))
        {
            report.Note(
                $"{values.Describe(MemberSettings.AdvertiseClientUrls)} names no address that another machine can reach; clients there "
                + "would connect to their own machine.");
        }

        CheckPorts(options, values, report);
        var listed = values.Describe(ClusteringSettings.InitialCluster);
        var joins = options.InitialClusterState == InitialClusterState.Existing;
        foreach (var problem in InitialCluster.FindProblems(
            options.Name, options.InitialAdvertisePeerUrls, options.InitialCluster, listed, joins))
        {
            report.Refuse(problem);
        }
    }

    /// <summary>
    /// Refuses URLs that use the same port or socket, in one list or in two. Only a URL with TLS and one without it can share it.
    /// </summary>
    private static void CheckPorts(NodeOptions options, SettingValues values, ConfigurationReport report)
    {
        List<(Setting Setting, Uri Url)> listened =
        [
            .. options.ListenClientUrls.Select(url => ((Setting)MemberSettings.ListenClientUrls, url)),
            .. options.ListenPeerUrls.Select(url => ((Setting)MemberSettings.ListenPeerUrls, url)),
            .. options.ListenMetricsUrls.Select(url => ((Setting)ObservabilitySettings.ListenMetricsUrls, url)),
        ];
        for (var i = 0; i < listened.Count; i++)
        {
            for (var j = i + 1; j < listened.Count; j++)
            {
                if (Overlap(listened[i].Url, listened[j].Url) && !CanShare(listened[i], listened[j]))
                {
                    report.Refuse(
                        $"{values.Describe(listened[i].Setting)} and {values.Describe(listened[j].Setting)} both use "
                        + DescribeConflict(listened[j].Url));
                }
            }
        }
    }

    private static bool CanShare((Setting Setting, Uri Url) one, (Setting Setting, Uri Url) other) =>
        one.Setting == other.Setting && UrlScheme.IsSecured(one.Url) != UrlScheme.IsSecured(other.Url)
        && ListenUrls.From(one.Url).Equals(ListenUrls.From(other.Url));

    private static bool Overlap(Uri one, Uri other) => FindSocket(one) is { } socket
        ? socket == FindSocket(other)
        : FindSocket(other) is null && HavePortInCommon(one, other);

    /// <summary>With port 0 the system chooses a free port, so there is no conflict.</summary>
    private static bool HavePortInCommon(Uri one, Uri other) =>
        one.Port == other.Port && one.Port != 0
        && (IsUnspecified(one) || IsUnspecified(other) || Host(one) == Host(other));

    private static string DescribeConflict(Uri url) => FindSocket(url) is { } socket
        ? $"the socket {socket}; give each a file of its own."
        : $"port {url.Port} of the same address; give each a port of its own.";

    private static string? FindSocket(Uri url) =>
        UnixSocketUrl.FindEndPoint(url) is { } socket ? Path.GetFullPath(socket.ToString()) : null;

    private static string Host(Uri url) => url.Host == "localhost" ? IPAddress.Loopback.ToString() : url.DnsSafeHost;

    private static bool IsUnspecified(Uri url) =>
        !UrlScheme.IsSocket(url) && IPAddress.TryParse(url.DnsSafeHost, out var address)
        && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
}
