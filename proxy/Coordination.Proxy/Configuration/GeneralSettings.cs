using System.Net;

namespace Coordination.Proxy;

/// <summary>Settings of the ports, the registry, the logs and the process.</summary>
internal static class GeneralSettings
{
    private const string AddressProblem = "is not a list of addresses such as http://127.0.0.1:8080, http://[::1]:8080 "
        + "or http://*:8080";

    public static IReadOnlyList<Setting> All { get; } =
    [
        ProxySetting.List(
            "coordinators", "URL", "Client URLs of the members of the cluster with the registry; required without --join.",
            "is not a list of http or https URLs such as http://127.0.0.1:2379",
            text => Uri.TryCreate(text, UriKind.Absolute, out var url) && IsHttp(url) ? url : null,
            (settings, urls) => ProxySetting.Replace(settings.Proxy.Coordinators, urls),
            requirement: ("give the client URL of at least one member, such as http://127.0.0.1:2379", Alternative: "join")),
        ProxySetting.Text(
            "join", "TOKEN", "A token from 'coordctl token create --proxy', or a file with it. The proxy joins its cluster once, and then "
                + "signs in with a client certificate.",
            (settings, text) => settings.Join = text.Trim()),
        ProxySetting.Create(
            "identity-file", "FILE", $"With --join, the file for the proxy's key; {ProxySettings.IdentityFileDefault} by default.",
            SettingForms.RequiredText.Parse, (settings, text) => settings.IdentityFile = text),
        Addresses(
            "listen", $"URLs for HTTP/1.1 and, with https, also HTTP/2; {ProxySettings.ListenDefault} by default, "
                + "empty for none.",
            IsListenOrTlsAddress, (settings, urls) => settings.Listen = urls),
        Addresses(
            "listen-http2", "URLs for HTTP/2 without TLS, which gRPC needs; none by default.",
            IsListenAddress, (settings, urls) => settings.ListenHttp2 = urls),
        Addresses(
            "admin", $"URLs for /admin, /metrics and /readyz; {ProxySettings.AdminDefault} by default, empty for none.",
            IsListenOrTlsAddress, (settings, urls) => settings.Admin = urls),
        ProxySetting.Boolean(
            "access-log", "Whether to log every request; false by default.", (settings, isLogged) => settings.AccessLog = isLogged),
        ProxySetting.Create<string>(
            "traces", "URL", "The OpenTelemetry collector for traces, such as http://127.0.0.1:4317; by default the one in "
                + "OTEL_EXPORTER_OTLP_ENDPOINT, or none. OpenTelemetry's other variables apply as well.",
            ParseCollector, (settings, collector) => settings.TraceCollector = collector),
        ProxySetting.Of<double>(
            "trace-share", "SHARE",
            "The share of traced requests, such as 1%, if the sender has not decided; 100% by default.",
            "is not a percentage such as '1%'", ResilienceReader.FindShare, (settings, share) => settings.TraceShare = share),
        ProxySetting.Text(
            "namespace", "TEXT", "The prefix of all keys of the proxy; empty by default.",
            (settings, text) => settings.Proxy.Namespace = text),
        ProxySetting.Text(
            "registry-prefix", "TEXT", "The key prefix of the registry; services/ by default.",
            (settings, text) => settings.Proxy.RegistryPrefix = text),
        ProxySetting.Create<IReadOnlyList<RegistryOptions>>(
            "registries", "NAME=URL,...", RegistryList.Help,
            static (GivenSetting given, out IReadOnlyList<RegistryOptions> value) => RegistryList.Parse(given.Text, out value),
            (settings, registries) => ProxySetting.Replace(settings.Proxy.Registries, registries)),
        ProxySetting.Duration(
            "keep-stale", "How long the instances of another site are kept while its registry does not respond; 5m by default.",
            (settings, time) => settings.Proxy.StaleKeep = time),
        ProxySetting.Duration(
            "site-return-time", "The time in which traffic returns from other sites to this one; 30s by default.",
            (settings, time) => settings.Proxy.SiteReturnTime = time),
        ProxySetting.Duration(
            "keep-forgotten",
            "How long healthy instances are kept after their registry lost its data; 10m by default.",
            (settings, time) => settings.Proxy.ForgottenKeep = time),
        ProxySetting.Duration(
            "keep-routes",
            "How long a service keeps its routes without instances: requests get 503, and later 404; until it is retired by default.",
            (settings, time) => settings.Proxy.RouteKeep = time),
        ProxySetting.Boolean(
            "share-findings", "Whether proxies report unhealthy instances to each other in the registry; true by default.",
            (settings, isShared) => settings.Proxy.SharesObservations = isShared),
        ProxySetting.Boolean(
            "publish-status", "Whether the proxy publishes its state for draining instances and the web console; true by default.",
            (settings, isPublished) => settings.Proxy.PublishesStatus = isPublished),
        ProxySetting.Boolean(
            "document-routes-only",
            "Whether only the routes of the configuration document apply, so that no service is exposed without it; false by default.",
            (settings, isOnly) => settings.Proxy.DocumentRoutesOnly = isOnly),
        ProxySetting.Text(
            "configuration", "NAME", "The name of the configuration document with routes and settings; proxy by default, empty for none.",
            (settings, text) => settings.Proxy.ConfigurationName = text),
        ProxySetting.Text(
            "zone", "NAME", "The zone of the proxy, which prefers instances of the same zone; none by default.",
            (settings, text) => settings.Proxy.Zone = text.Length == 0 ? null : text),
        ProxySetting.Text("user", "NAME", "The user name for the store; none by default.",
            (settings, text) => settings.Proxy.UserName = text),
        ProxySetting.Text(
            "password", "TEXT", "The password of the user. Set it in the environment or the file, since other users can see flags.",
            (settings, text) => settings.Proxy.Password = text),
        ProxySetting.Text(
            "state-file", "FILE",
            $"The file with the last known registry, for a start without a coordinator; {ProxySettings.StateFileDefault} by "
                + "default, empty for none.",
            (settings, text) => settings.Proxy.StateFile = text),
        ProxySetting.Duration(
            "startup-wait", "How long to wait for the registry before starting without routes; 5s by default.",
            (settings, time) => settings.Proxy.StartupWait = time),
        ProxySetting.Duration(
            "stop-delay",
            "How long the ports stay open after a signal to stop, if a load balancer has asked /readyz in the last minute; 5s by default.",
            (settings, time) => settings.StopDelay = time),
        ProxySetting.Duration(
            "drain-time", "How long pending requests may take to finish when the process stops; 20s by default.",
            (settings, time) => settings.DrainTime = time),
        ProxySetting.Text(
            "takeover-socket", "FILE",
            "A Unix socket for restarts without downtime, on Linux. A new process with the same path takes over the ports, and the old "
                + "one stops; none by default.",
            (settings, text) => settings.TakeoverSocket = text.Length == 0 ? null : text),
        ProxySetting.Of<LogLevel>(
            "log-level", "LEVEL", "debug, information, warning or error; information by default.",
            "is not debug, information, warning or error", FindLevel, (settings, level) => settings.LogLevel = level),
    ];

    /// <summary>A list of URLs to listen on. <c>*</c> means all addresses; <see cref="Uri"/> only accepts <c>[::]</c> for that.</summary>
    private static Setting Addresses(string name, string help, Func<Uri, bool> isValid, Action<ProxySettings, IReadOnlyList<Uri>> set) =>
        ProxySetting.List(
            name, "URL", help, AddressProblem,
            text => Uri.TryCreate(text.Replace("://*:", "://[::]:", StringComparison.Ordinal), UriKind.Absolute, out var url)
                && isValid(url) ? url : null,
            set);

    private static LogLevel? FindLevel(string text) => text switch
    {
        "debug" => LogLevel.Debug,
        "information" => LogLevel.Information,
        "warning" => LogLevel.Warning,
        "error" => LogLevel.Error,
        _ => null,
    };

    private static string? ParseCollector(GivenSetting given, out string value)
    {
        value = given.Text;
        return value.Length == 0 || (Uri.TryCreate(value, UriKind.Absolute, out var url) && IsHttp(url))
            ? null
            : "is not an http or https URL such as http://127.0.0.1:4317";
    }

    private static bool IsHttp(Uri url) => url.Scheme == Uri.UriSchemeHttp || url.Scheme == Uri.UriSchemeHttps;

    private static bool IsListenAddress(Uri url) => url.Scheme == Uri.UriSchemeHttp && IsListenOrTlsAddress(url);

    private static bool IsListenOrTlsAddress(Uri url) => IsHttp(url) && url.PathAndQuery == "/"
        && (url.Host == "localhost" || IPAddress.TryParse(url.Host.Trim('[', ']'), out _));
}
