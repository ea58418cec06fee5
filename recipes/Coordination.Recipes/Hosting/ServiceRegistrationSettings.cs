namespace Coordination.Recipes;

/// <summary>
/// Settings of an instance that was added with <c>services.AddServiceRegistration</c>; configuration can fill all but
/// <see cref="Checks"/>.
/// </summary>
public sealed class ServiceRegistrationSettings
{
    /// <summary>Gets or sets the name of the service.</summary>
    /// <value>The default is null: the name of the registration.</value>
    public string? Service { get; set; }

    /// <inheritdoc cref="ServiceInstance.Id"/>
    public string? Id { get; set; }

    /// <summary>Gets or sets the host name or IP address by which callers reach the instance.</summary>
    /// <value>
    /// The default is the address that the host's web server listens on, or the one that this machine has in the network of the cluster
    /// if the server listens on all addresses. Required without a web server, and if it listens on unix sockets only.
    /// </value>
    public string Address { get; set; } = "";

    /// <summary>Gets or sets the port that the instance serves on; 0 if it has none.</summary>
    /// <value>The default is the port of the host's web server, unless <see cref="Address"/> names another machine.</value>
    public int Port { get; set; }

    /// <inheritdoc cref="ServiceInstance.Ports"/>
    public IDictionary<string, int> Ports { get; } = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Gets the tags that callers can filter by.</summary>
    public IList<string> Tags { get; } = [];

    /// <summary>Gets the metadata of the instance.</summary>
    public IDictionary<string, string> Metadata { get; } = new Dictionary<string, string>();

    /// <summary>Gets or sets the zone that the instance runs in; null for none.</summary>
    public string? Zone { get; set; }

    /// <summary>Gets or sets the share of the traffic in relation to other instances; 0 or greater.</summary>
    /// <value>The default is 100.</value>
    public int Weight { get; set; } = 100;

    /// <summary>Gets or sets the version of the program; null if it has none.</summary>
    public string? Version { get; set; }

    /// <summary>Gets or sets the prefix of the registry's keys.</summary>
    /// <value>The default is <see cref="ServiceRegistry.PrefixDefault"/>.</value>
    public string RegistryPrefix { get; set; } = ServiceRegistry.PrefixDefault;

    /// <inheritdoc cref="RegistrationOptions.TimeToLive"/>
    public TimeSpan TimeToLive { get; set; } = RegistrationOptions.Default.TimeToLive;

    /// <inheritdoc cref="RegistrationOptions.DeregisterCriticalAfter"/>
    public TimeSpan? DeregisterCriticalAfter { get; set; }

    /// <summary>
    /// Gets or sets how long the instance is marked as draining before it is deregistered, so that callers can switch to other instances.
    /// Zero is enough if all requests come through proxies, which the host waits for in addition.
    /// </summary>
    /// <value>The default is 1 second.</value>
    public TimeSpan DrainTime { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets or sets the longest time that the host waits, after <see cref="DrainTime"/>, until the proxies have no more requests for the
    /// instance; zero to not wait for proxies. The host's shutdown timeout also ends the wait.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan DrainTimeout { get; set; } = RegistrationOptions.Default.DrainTimeout;

    /// <summary>Gets the health checks of the instance; the worst result counts.</summary>
    public IList<HealthCheck> Checks { get; } = [];

    /// <inheritdoc cref="ServiceInstance.Election"/>
    internal string? Election { get; set; }

    internal ServiceInstance ToInstance(string name)
    {
        var instance = new ServiceInstance
        {
            Service = Service ?? name,
            Address = Address,
            Port = Port,
            Ports = new Dictionary<string, int>(Ports, StringComparer.OrdinalIgnoreCase),
            Tags = [.. Tags],
            Metadata = new Dictionary<string, string>(Metadata),
            Zone = Zone,
            Weight = Weight,
            Version = Version,
            Election = Election,
        };
        return Id is null ? instance : instance with { Id = Id };
    }

    internal RegistrationOptions ToOptions(TimeProvider? time) => new()
    {
        TimeToLive = TimeToLive,
        DeregisterCriticalAfter = DeregisterCriticalAfter,
        DrainTimeout = DrainTimeout,
        Checks = [.. Checks],
        TimeProvider = time ?? TimeProvider.System,
    };
}
