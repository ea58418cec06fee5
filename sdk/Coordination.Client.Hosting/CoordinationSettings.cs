namespace Coordination.Client.Hosting;

/// <summary>
/// The options of a client in a form that can be bound to configuration. A setting that is null uses the default of
/// <see cref="CoordinationClientOptions"/>.
/// </summary>
public sealed class CoordinationSettings
{
    /// <summary>
    /// Gets the client addresses of members of one cluster, as <c>etcdctl</c> takes them: <c>http://127.0.0.1:2379</c>,
    /// <c>127.0.0.1:2379</c>, <c>unix:///run/coordinator.sock</c>. In configuration this can be a list, or one string with commas. At least
    /// one.
    /// </summary>
    public IList<Uri> Endpoints { get; } = [];

    /// <summary>See <see cref="CoordinationClientOptions.DiscoverMembers"/>.</summary>
    /// <value>The default is null.</value>
    public bool? DiscoverMembers { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.EndpointSelection"/>.</summary>
    /// <value>The default is null.</value>
    public EndpointSelection? EndpointSelection { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.Zone"/>.</summary>
    /// <value>The default is null.</value>
    public string? Zone { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.PreferLeader"/>.</summary>
    /// <value>The default is null.</value>
    public bool? PreferLeader { get; set; }

    /// <summary>Gets or sets the prefix of all keys, as text; see <see cref="CoordinationClientOptions.Namespace"/>.</summary>
    /// <value>The default is null.</value>
    public string? Namespace { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.UserName"/>.</summary>
    /// <value>The default is null.</value>
    public string? UserName { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.Password"/>.</summary>
    /// <value>The default is null.</value>
    public string? Password { get; set; }

    /// <summary>Gets the files for TLS; see <see cref="CoordinationClientOptions.Tls"/>.</summary>
    public CoordinationTlsSettings Tls { get; } = new();

    /// <summary>See <see cref="CoordinationClientOptions.RequestTimeout"/>.</summary>
    /// <value>The default is null.</value>
    public TimeSpan? RequestTimeout { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.AttemptTimeout"/>.</summary>
    /// <value>The default is null.</value>
    public TimeSpan? AttemptTimeout { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.ConnectTimeout"/>.</summary>
    /// <value>The default is null.</value>
    public TimeSpan? ConnectTimeout { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.KeepAlivePingDelay"/>.</summary>
    /// <value>The default is null.</value>
    public TimeSpan? KeepAlivePingDelay { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.KeepAlivePingTimeout"/>.</summary>
    /// <value>The default is null.</value>
    public TimeSpan? KeepAlivePingTimeout { get; set; }

    /// <summary>See <see cref="CoordinationClientOptions.SessionDirectory"/>.</summary>
    /// <value>The default is null.</value>
    public string? SessionDirectory { get; set; }

    /// <summary>
    /// Gets or sets a function that changes the options after the settings were applied, for options without a setting here.
    /// </summary>
    /// <value>The default is null.</value>
    public Action<CoordinationClientOptions>? ConfigureClient { get; set; }

    internal bool HasConfiguredEndpoints { get; set; }

    /// <summary>Gets the endpoints from configuration that cannot be a <see cref="Uri"/>. The client reads or rejects them.</summary>
    internal List<string> TextEndpoints { get; } = [];

    /// <summary>Gets a sentence for each name in configuration that is most likely a misspelt setting.</summary>
    internal List<string> Misspelt { get; } = [];
}
