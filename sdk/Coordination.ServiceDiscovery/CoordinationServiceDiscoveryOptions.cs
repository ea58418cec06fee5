namespace Coordination.ServiceDiscovery;

/// <summary>Options for zones, sites and the state file. They are read once, when the first name is resolved.</summary>
/// <example><code>
/// builder.Services.Configure&lt;CoordinationServiceDiscoveryOptions&gt;(options =>
/// {
///     options.Zone = "east-1";
///     options.Sites.Add(new DiscoverySite { Name = "west", Client = { Endpoints = { new Uri("http://10.1.0.1:2379") } } });
/// });
/// </code></example>
public sealed class CoordinationServiceDiscoveryOptions
{
    /// <summary>Gets or sets the zone of the application, whose instances are preferred; empty to treat all zones alike.</summary>
    /// <value>The default is null: the <see cref="CoordinationClientOptions.Zone"/> of the client.</value>
    public string? Zone { get; set; }

    /// <summary>Gets the other sites to which services fail over, in the order in which they are tried.</summary>
    public IList<DiscoverySite> Sites { get; } = [];

    /// <summary>Gets or sets how long the instances of another site are kept while its registry does not respond; up to a day.</summary>
    /// <value>The default is 5 minutes.</value>
    public TimeSpan StaleKeep { get; set; } = SiteSet.StaleKeepDefault;

    /// <summary>Gets or sets the time in which traffic returns from other sites to this one; zero for an immediate return.</summary>
    /// <value>The default is 30 seconds.</value>
    public TimeSpan SiteReturnTime { get; set; } = SiteSet.ReturnTimeDefault;

    /// <summary>
    /// Gets or sets a file for the last known instances. A process that starts while the cluster is down then still reaches the services
    /// that its predecessor called. Its folder must exist.
    /// </summary>
    /// <value>The default is null: no file.</value>
    public string? StateFile { get; set; }
}
