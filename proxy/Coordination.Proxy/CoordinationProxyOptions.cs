using System.Collections.ObjectModel;
using System.Net;
using Coordination.Discovery;

namespace Coordination.Proxy;

/// <summary>
/// Options of the discovery proxy: where it finds services, and how it treats services that configure nothing themselves. They are read
/// once, when the host starts. The host does not start with invalid options, and reports all errors.
/// </summary>
public sealed class CoordinationProxyOptions
{
    /// <summary>
    /// Gets the client URLs of the members of one cluster, such as <c>http://127.0.0.1:2379</c>. At least one is required.
    /// </summary>
    public IList<Uri> Coordinators { get; } = [];

    /// <summary>Gets or sets the prefix of all keys, before the prefixes of the registry and of the configuration document.</summary>
    /// <value>The default is empty.</value>
    public string Namespace { get; set; } = string.Empty;

    /// <summary>Gets or sets the key prefix of the registry; see <see cref="ServiceRegistry"/>.</summary>
    /// <value>The default is <c>services/</c>.</value>
    public string RegistryPrefix { get; set; } = ServiceRegistry.PrefixDefault;

    /// <summary>
    /// Gets or sets the name of the <see cref="ConfigurationDocument"/> with routes and service settings; empty for none. The keys of the
    /// document <c>proxy</c> begin with <c>config/proxy/</c>.
    /// </summary>
    /// <value>The default is <c>proxy</c>.</value>
    public string ConfigurationName { get; set; } = ProxyDocument.NameDefault;

    /// <summary>
    /// Gets or sets a value that indicates whether only the routes of the configuration document apply. Default routes and routes that
    /// instances declare are then ignored, so no service is exposed if the document is missing.
    /// </summary>
    public bool DocumentRoutesOnly { get; set; }

    /// <summary>Gets or sets the user name for the store; null to connect without one.</summary>
    /// <value>The default is null.</value>
    public string? UserName { get; set; }

    /// <summary>Gets or sets the password of <see cref="UserName"/>.</summary>
    /// <value>The default is null.</value>
    public string? Password { get; set; }

    /// <summary>Gets or sets a callback that changes the options of the store's client, for settings that have no property here.</summary>
    /// <value>The default is null.</value>
    public Action<CoordinationClientOptions>? ConfigureClient { get; set; }

    /// <summary>
    /// Gets or sets the file that stores the last known registry; null for none. A proxy that starts while no coordinator responds uses it.
    /// The folder must exist, and each proxy needs its own file.
    /// </summary>
    /// <value>The default is null.</value>
    public string? StateFile { get; set; }

    /// <summary>Gets or sets the zone of the proxy. It prefers instances and members in it. Null to treat all zones alike.</summary>
    /// <value>The default is null.</value>
    public string? Zone { get; set; }

    /// <summary>Gets the additional registries: other clusters, or other namespaces of the same cluster.</summary>
    public IList<RegistryOptions> Registries { get; } = [];

    /// <summary>Gets or sets how long the instances of another site are kept while its registry does not respond; up to a day.</summary>
    /// <value>The default is 5 minutes.</value>
    public TimeSpan StaleKeep { get; set; } = SiteSet.StaleKeepDefault;

    /// <summary>Gets or sets the time in which traffic returns from other sites to this one; zero for an immediate return.</summary>
    /// <value>The default is 30 seconds.</value>
    public TimeSpan SiteReturnTime { get; set; } = SiteSet.ReturnTimeDefault;

    /// <summary>
    /// Gets or sets how long healthy instances are kept after a registry lost acknowledged data; zero to remove them immediately.
    /// </summary>
    /// <value>The default is 10 minutes.</value>
    public TimeSpan ForgottenKeep { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Gets or sets how long a service keeps its routes after its last instance was removed. Its requests get 503 during this time, and 404
    /// later.
    /// </summary>
    /// <value>The default is <see cref="Timeout.InfiniteTimeSpan"/>: until the service is retired.</value>
    public TimeSpan RouteKeep { get; set; } = Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Gets or sets a value that indicates whether proxies report unhealthy instances to each other in the registry. This needs permission
    /// to write keys below the registry's prefix with the suffix <c>-observed</c>.
    /// </summary>
    /// <value>The default is true.</value>
    public bool SharesObservations { get; set; } = true;

    /// <summary>
    /// Gets or sets a value that indicates whether the proxy publishes its state in the store: the draining instances that it still
    /// uses, and everything else while the web console shows it. This needs permission to write keys below the registry's prefix with
    /// the suffix <c>-proxies</c>.
    /// </summary>
    /// <value>The default is true.</value>
    public bool PublishesStatus { get; set; } = true;

    /// <summary>
    /// Gets or sets the TLS files for <c>https</c> coordinators; null for the system's defaults. <see cref="ConfigureClient"/> runs later
    /// and can override them.
    /// </summary>
    /// <value>The default is null.</value>
    public TlsFiles? CoordinatorTls { get; set; }

    /// <summary>Gets or sets the TLS options of a joined proxy. They apply only to its own cluster.</summary>
    internal System.Net.Security.SslClientAuthenticationOptions? JoinedTls { get; set; }

    /// <summary>Gets or sets the TLS files for instances with <c>proxy.scheme</c> <c>https</c>; null for the system's defaults.</summary>
    /// <value>The default is null.</value>
    public TlsFiles? UpstreamTls { get; set; }

    /// <summary>
    /// Gets the networks of trusted proxies. Their <c>X-Forwarded-</c> headers are kept; those of all other clients are removed.
    /// </summary>
    public IList<IPNetwork> TrustedProxies { get; } = [];

    /// <summary>Gets the ports whose TCP connections are forwarded to instances of a service.</summary>
    public IList<TcpRoute> TcpRoutes { get; } = [];

    /// <summary>
    /// Gets or sets how long a connection of <see cref="TcpRoutes"/> may transfer no data before it is closed; zero for no limit.
    /// </summary>
    /// <value>The default is 1 hour.</value>
    public TimeSpan TcpIdleTimeout { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Gets the addresses where clients of the store can connect. Their connections are forwarded to members of the store's cluster.
    /// <see cref="Coordinators"/> are used until the cluster's member list is known.
    /// </summary>
    public IList<IPEndPoint> StoreListen { get; } = [];

    /// <summary>
    /// Gets or sets the settings of the DNS server, which answers questions about the services of the registries. Everyone who can reach
    /// its ports can read the registries. Without another zone, it prefers instances in <see cref="Zone"/>.
    /// </summary>
    /// <value>The default has no address to listen on, which turns the server off.</value>
    public DnsOptions Dns { get; set; } = new();

    /// <summary>
    /// Gets or sets the addresses that offer lists of the registries' services over HTTP, for Prometheus and shell scripts. Everyone who
    /// can reach them can read the registries.
    /// </summary>
    /// <value>The default is none.</value>
    public IReadOnlyList<IPEndPoint> ListsListen { get; set; } = [];

    /// <summary>Gets or sets the addresses that offer Consul's HTTP API for the first registry, without TLS.</summary>
    /// <value>The default is none.</value>
    public IReadOnlyList<IPEndPoint> ConsulListen { get; set; } = [];

    /// <summary>Gets or sets the name of the datacenter in Consul's API.</summary>
    /// <value>The default is <c>dc1</c>.</value>
    public string ConsulDatacenter { get; set; } = DiscoveryHostOptions.ConsulDatacenterDefault;

    /// <summary>Gets or sets the name of this agent's node in Consul's API.</summary>
    /// <value>The default is null: the host name.</value>
    public string? ConsulNode { get; set; }

    /// <summary>Gets or sets the metadata of this agent's node in Consul's API.</summary>
    /// <value>The default is none.</value>
    public IReadOnlyDictionary<string, string> ConsulNodeMeta { get; set; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// Gets or sets how long an instance may take to accept a connection, including the TLS handshake. Then the request is sent to another
    /// instance.
    /// </summary>
    /// <value>The default is 2 seconds.</value>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets or sets how long the machine of an instance may leave TCP packets unanswered before the connection is closed; zero for the
    /// defaults of the operating system. Applications can take longer to respond.
    /// </summary>
    /// <value>The default is 5 seconds.</value>
    public TimeSpan UpstreamSilenceTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets how long an HTTP/2 connection with pending requests may be idle before it is pinged, and how long the ping may take;
    /// zero to disable pings. Many gRPC servers close connections that are pinged more often than every 5 minutes.
    /// </summary>
    /// <value>The default is zero.</value>
    public TimeSpan UpstreamPingInterval { get; set; }

    /// <summary>Gets or sets how long the host waits for the registry when it starts. After this time it starts without routes.</summary>
    /// <value>The default is 5 seconds.</value>
    public TimeSpan StartupWait { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets how long a connection to an instance gets new requests. The next one resolves the host name again.</summary>
    internal TimeSpan ConnectionLifetime { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Returns all errors in these options; empty if they are valid.</summary>
    public IReadOnlyList<string> FindErrors() => ProxyOptionsRules.FindErrors(this);
}
