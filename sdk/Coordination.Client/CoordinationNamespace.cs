using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Client;

/// <summary>
/// A key prefix as a view of a cluster: the client adds it to the keys of requests and removes it from those of responses. Keys without the
/// prefix are out of reach. A namespace shares the connections of its <see cref="CoordinationClient"/> and ends with it. Thread-safe.
/// </summary>
public sealed class CoordinationNamespace
{
    private readonly Connections _connections;

    internal CoordinationNamespace(Key prefix, Connections connections, ClientScope scope)
    {
        Prefix = prefix;
        Scope = scope;
        _connections = connections;
        var keyPrefix = new KeyPrefix(prefix);
        KeyValues = new KeyValueClient(connections.UnaryCaller, keyPrefix);
        Leases = new LeaseClient(connections.UnaryCaller, connections.Keeper, connections.Spares, keyPrefix, scope);
        Watches = new WatchClient(connections, keyPrefix, scope);
    }

    /// <summary>Gets the prefix.</summary>
    public Key Prefix { get; }

    /// <summary>Gets the client for keys and values with the prefix.</summary>
    public KeyValueClient KeyValues { get; }

    /// <summary>Gets the client for leases. They belong to the whole cluster, not to a namespace.</summary>
    public LeaseClient Leases { get; }

    /// <summary>Gets the client for watches of keys with the prefix.</summary>
    public WatchClient Watches { get; }

    /// <summary>Gets the factory of the client's loggers, for libraries that build on the client.</summary>
    /// <value>The default discards everything.</value>
    public ILoggerFactory LoggerFactory => _connections.Options.LoggerFactory ?? NullLoggerFactory.Instance;

    /// <summary>Gets the scope of the client.</summary>
    internal ClientScope Scope { get; }

    /// <summary>Gets an object that is the same for all namespaces and scopes of a client.</summary>
    internal object ClientIdentity => _connections;

    /// <summary>Gets the lock stream of the client.</summary>
    internal LockStream LockStream => _connections.Locks;

    /// <inheritdoc cref="CoordinationClientOptions.FeedLimits"/>
    internal Func<IFeedLimit>? FeedLimits => _connections.Options.FeedLimits;

    /// <summary>Opens a cache: a copy of a key range in this process that a watch keeps up to date.</summary>
    /// <param name="range">The keys, such as <c>KeyRange.Prefix("services/")</c>.</param>
    /// <param name="cancellationToken">Cancels the wait for the first snapshot.</param>
    /// <exception cref="RequestRefusedException">The user may not read the range.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<KeyCache> OpenCacheAsync(KeyRange range, CancellationToken cancellationToken = default) =>
        KeyCache.OpenAsync(KeyValues, Watches, _connections.Telemetry, range, cancellationToken);

    /// <summary>Returns a namespace within this one.</summary>
    /// <param name="prefix">The prefix to append to the one of this namespace.</param>
    public CoordinationNamespace InNamespace(Key prefix) => new(Prefix.Append(prefix), _connections, Scope);
}
