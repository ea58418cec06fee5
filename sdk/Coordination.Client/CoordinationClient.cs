using System.Net;
using System.Net.Sockets;

namespace Coordination.Client;

/// <summary>
/// A client for one cluster of coordinators, or of etcd 3.4 and later. Create one instance per process and reuse it. All members are
/// thread-safe. Connections are opened on first use. Disposing the client ends its watches and lease sessions, but deletes no keys: those
/// of a session expire after its time to live, unless the session is disposed first.
/// </summary>
/// <example><code>
/// await using var client = new CoordinationClient("http://127.0.0.1:2379");
/// await client.KeyValues.PutAsync("greeting", "hello");
/// GetResult greeting = await client.KeyValues.GetAsync("greeting");
/// </code></example>
public sealed class CoordinationClient : IAsyncDisposable
{
    private readonly Connections _connections;
    private readonly CoordinationNamespace _root;

    /// <summary>Creates a client with default options.</summary>
    /// <param name="endpoints">
    /// The client addresses of members of one cluster, as <c>etcdctl</c> takes them: <c>127.0.0.1:2379</c>,
    /// <c>https://example.org:2379</c>, <c>unix:///run/coordinator.sock</c>, also several in one string with commas in between. The client
    /// signs in as the user of the first address that has one: <c>https://alice:secret@example.org:2379</c>.
    /// </param>
    /// <exception cref="ArgumentException">No endpoint is given, or one is not an address.</exception>
    public CoordinationClient(params IEnumerable<string> endpoints)
        : this(ToOptions(endpoints))
    {
    }

    /// <inheritdoc cref="CoordinationClient(IEnumerable{string})"/>
    public CoordinationClient(params string[] endpoints)
        : this(ToOptions(endpoints))
    {
    }

    /// <summary>Creates a client with the given options.</summary>
    /// <param name="options">The servers, and how to call them.</param>
    /// <exception cref="ArgumentException">The options are invalid; the message lists every error.</exception>
    public CoordinationClient(CoordinationClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ThrowIfInvalid(options, nameof(options));
        _connections = new Connections(options);
        _root = new CoordinationNamespace(options.Namespace, _connections, ClientScope.Process);
    }

    /// <summary>Creates a client for a scope. It uses the connections of another client, and ends with it.</summary>
    internal CoordinationClient(CoordinationClient shared, ClientScope scope)
    {
        _connections = shared._connections;
        _root = new CoordinationNamespace(shared._root.Prefix, _connections, scope);
    }

    /// <summary>Gets the configured addresses of the servers, without user names and passwords.</summary>
    public IReadOnlyList<Uri> Endpoints => [.. _connections.Endpoints.Seeds];

    /// <summary>Gets the namespace of the options. Recipes take it, or a namespace within it.</summary>
    public CoordinationNamespace Root => _root;

    /// <summary>Gets the zone of the options; null for none.</summary>
    internal string? Zone => _connections.Zone;

    /// <summary>Gets the id of the cluster that requests are restricted to; null if there is none.</summary>
    internal string? PinnedCluster => _connections.Endpoints.Pin.Name;

    /// <summary>Gets the client for keys and values in the namespace of the options.</summary>
    public KeyValueClient KeyValues => _root.KeyValues;

    /// <summary>Gets the client for leases.</summary>
    public LeaseClient Leases => _root.Leases;

    /// <summary>Gets the client for watches in the namespace of the options.</summary>
    public WatchClient Watches => _root.Watches;

    /// <summary>Gets the timeout of one attempt; see <see cref="CoordinationClientOptions.AttemptTimeout"/>.</summary>
    internal TimeSpan AttemptTimeout => _connections.Options.AttemptTimeout;

    /// <summary>Gets the options that the client was created with.</summary>
    internal CoordinationClientOptions Options => _connections.Options;

    /// <summary>Gets the client for partitions.</summary>
    internal PartitionClient Partitions => new(_connections.UnaryCaller);

    /// <summary>Gets the components that the client shares with its namespaces.</summary>
    internal Connections Connections => _connections;

    /// <summary>Gets the caller for methods that have no client of their own.</summary>
    internal UnaryCaller UnaryCaller => _connections.UnaryCaller;

    /// <summary>Returns a namespace within the one of the options. It shares the connections of this client.</summary>
    /// <param name="prefix">The prefix of every key in it, such as <c>app/</c>.</param>
    public CoordinationNamespace InNamespace(Key prefix) => _root.InNamespace(prefix);

    /// <summary>Opens a cache: a copy of a key range in this process that a watch keeps up to date.</summary>
    /// <param name="range">The keys, such as <c>KeyRange.Prefix("services/")</c>.</param>
    /// <param name="cancellationToken">Cancels the wait for the first snapshot.</param>
    /// <exception cref="RequestRefusedException">The user may not read the range.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<KeyCache> OpenCacheAsync(KeyRange range, CancellationToken cancellationToken = default) =>
        _root.OpenCacheAsync(range, cancellationToken);

    /// <summary>
    /// Lists the members of the cluster, including those that are not among the endpoints of the options. Works without a leader: any
    /// member answers from its own state.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<ClusterMember>> ListMembersAsync(CancellationToken cancellationToken = default)
    {
        var response = await _connections.UnaryCaller.CallAsync(
            Rpc.ListMembers, static (endpoint, call) => endpoint.Cluster.MemberListAsync(new Etcd.MemberListRequest(), call),
            cancellationToken, requireLeader: false).ConfigureAwait(false);
        return
        [
            .. response.Members.Select(static member => new ClusterMember(member.ID, member.Name, [.. member.ClientURLs], member.IsLearner)
            {
                Zone = member.Zone.Length > 0 ? member.Zone : null,
            }),
        ];
    }

    /// <summary>
    /// Returns the IP address that this machine has in connections to the servers. Other machines in their network reach this one by it. It
    /// is the loopback address if the first server that accepts a connection is on this machine.
    /// </summary>
    /// <param name="family">The kind of address; <see cref="AddressFamily.Unspecified"/> for any.</param>
    /// <param name="cancellationToken">Cancels the wait for a connection.</param>
    /// <exception cref="UnavailableException">No server accepts a connection.</exception>
    public Task<IPAddress> GetLocalAddressAsync(
        AddressFamily family = AddressFamily.Unspecified, CancellationToken cancellationToken = default) =>
        LocalAddress.GetAsync(_connections, family, cancellationToken);

    /// <summary>
    /// Ends all watches and sessions and closes the connections. The client of an Orleans grain releases what the grain holds instead, and
    /// leaves the connections of its silo open.
    /// </summary>
    public ValueTask DisposeAsync() => _root.Scope == ClientScope.Process ? _connections.DisposeAsync() : new(_root.Scope.EndAsync());

    /// <summary>Returns the id of the member that leads, as one member knows it; 0 without a leader.</summary>
    internal async Task<ulong> GetLeaderIdAsync(CancellationToken cancellationToken)
    {
        var response = await _connections.UnaryCaller.CallAsync(
            Rpc.Status, static (endpoint, call) => endpoint.Maintenance.StatusAsync(new Etcd.StatusRequest(), call), cancellationToken,
            requireLeader: false).ConfigureAwait(false);
        return response.Leader;
    }

    /// <inheritdoc cref="LocalAddress.FindInClusterNetworkAsync"/>
    internal Task<IPAddress?> FindNetworkAddressAsync(AddressFamily family, CancellationToken cancellationToken) =>
        LocalAddress.FindInClusterNetworkAsync(_connections, family, cancellationToken);

    private static CoordinationClientOptions ToOptions(IEnumerable<string> endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var options = new CoordinationClientOptions();
        options.TextEndpoints.AddRange(endpoints);
        ThrowIfInvalid(options, nameof(endpoints));
        return options;
    }

    private static void ThrowIfInvalid(CoordinationClientOptions options, string parameter)
    {
        var errors = options.FindErrors();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), parameter);
        }
    }
}
