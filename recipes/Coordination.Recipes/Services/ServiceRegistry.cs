using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes;

/// <summary>
/// Registers and finds the instances of services. An instance is a key with a JSON value, attached to a lease
/// (docs/reference/registry-layout.md), so any program that can write a key can register one. Reads include every earlier registration;
/// watches show every change once, in order. An instance that dies is removed after its time to live, half a second and possibly an
/// election of the servers. Thread-safe.
/// </summary>
/// <example><code>
/// var registry = new ServiceRegistry(client.Root);
/// await using ServiceRegistration registration = await registry.RegisterAsync(
///     new ServiceInstance { Service = "orders", Id = "orders-1", Address = "10.0.0.7", Port = 8080 });
/// IReadOnlyList&lt;ServiceInstance&gt; instances = await registry.GetInstancesAsync("orders");
/// </code></example>
public sealed class ServiceRegistry
{
    /// <summary>The default prefix of a registry's keys.</summary>
    public const string PrefixDefault = "services/";

    private readonly CoordinationNamespace _store;
    private readonly Key _prefix;
    private readonly InstanceReader _reader;

    /// <summary>Initializes the registry of a namespace. Sends no request.</summary>
    /// <param name="store">The namespace.</param>
    /// <param name="prefix">The prefix of the registry's keys.</param>
    public ServiceRegistry(CoordinationNamespace store, string prefix = PrefixDefault)
        : this(store, prefix, store?.LoggerFactory.CreateLogger<ServiceRegistry>())
    {
    }

    internal ServiceRegistry(CoordinationNamespace store, string prefix, ILogger? logger)
    {
        ArgumentNullException.ThrowIfNull(store);
        _store = store;
        _prefix = prefix;
        _reader = new InstanceReader(_prefix, logger ?? NullLogger.Instance);
    }

    /// <summary>
    /// Registers an instance and keeps it registered until the registration is disposed. If its lease is lost, the instance is registered
    /// again as soon as a server can be reached. Replaces a registration with the same service and id, whose owner then stops updating it.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait. An instance that was registered anyway is removed with its lease.</param>
    /// <exception cref="ArgumentException">A name is empty or has a slash, a number is negative, a named port is invalid.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    /// <exception cref="OutcomeUnknownException">The instance may have been registered; it is removed with its lease.</exception>
    public async Task<ServiceRegistration> RegisterAsync(
        ServiceInstance instance, RegistrationOptions? options = null, CancellationToken cancellationToken = default)
    {
        var key = KeyOf(instance);
        var registration = new ServiceRegistration(_store, _prefix, key, instance, options ?? RegistrationOptions.Default);
        await registration.StartAsync(cancellationToken).ConfigureAwait(false);
        return registration;
    }

    /// <summary>
    /// Registers an instance with a lease that the caller keeps alive, for instances whose own process cannot register. Replaces a
    /// registration with the same service and id.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <param name="lease">The lease; <see cref="LeaseId.None"/> for an instance that stays until it is deregistered.</param>
    /// <param name="cancellationToken">Cancels the wait; the instance may still be registered.</param>
    /// <returns>The revision of the registration.</returns>
    /// <exception cref="ArgumentException">A name is empty or has a slash, a number is negative, a named port is invalid.</exception>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    /// <exception cref="OutcomeUnknownException">The operation may have taken effect; retrying is safe.</exception>
    public async Task<long> RegisterForLeaseAsync(
        ServiceInstance instance, LeaseId lease, CancellationToken cancellationToken = default)
    {
        var put = await _store.KeyValues.PutAsync(
            KeyOf(instance), InstanceDocument.Write(instance), new PutOptions { Lease = lease }, cancellationToken).ConfigureAwait(false);
        return put.Revision;
    }

    /// <summary>
    /// Changes an instance that any program registered. Keeps its lease and the unknown fields of its value. A
    /// <see cref="ServiceRegistration"/> overwrites the change when its own data changes.
    /// </summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="change">
    /// Returns the changed instance; service, id and lease stay. Called again if the instance changes at the same time.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the instance may still be changed.</param>
    /// <returns>The changed instance; null if it does not exist or cannot be read.</returns>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    /// <exception cref="OutcomeUnknownException">The instance may have been changed.</exception>
    public async Task<ServiceInstance?> UpdateAsync(
        string service, string id, Func<ServiceInstance, ServiceInstance> change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var key = KeyOf(service, id);
        while (true)
        {
            var read = await _store.KeyValues.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (read.KeyValue is not { } before || _reader.Find(before) is not { } instance)
            {
                return null;
            }

            var wanted = await _store.Scope.RunAsync(_ => Task.FromResult(change(instance)), cancellationToken).ConfigureAwait(false);
            var text = InstanceDocument.Write(wanted, before.Value);
            if (text == InstanceDocument.Write(instance, before.Value))
            {
                return instance;
            }

            var written = await _store.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, before.ModRevision))
                .Then(Operation.Put(key, text, new PutOptions { Lease = before.Lease }))
                .CommitAsync(cancellationToken).ConfigureAwait(false);
            if (written.Succeeded)
            {
                return wanted with { Service = service, Id = id, Lease = before.Lease, Revision = written.Revision };
            }
        }
    }

    /// <summary>
    /// Deregisters an instance that any program registered. A <see cref="ServiceRegistration"/> registers it again when its own data
    /// changes.
    /// </summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="cancellationToken">Cancels the wait; the instance may still be deregistered.</param>
    /// <returns>False if the instance did not exist.</returns>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    /// <exception cref="OutcomeUnknownException">The operation may have taken effect; retrying is safe.</exception>
    public async Task<bool> DeregisterAsync(string service, string id, CancellationToken cancellationToken = default)
    {
        var deleted = await _store.KeyValues.DeleteAsync(KeyOf(service, id), cancellationToken: cancellationToken).ConfigureAwait(false);
        return deleted.Deleted > 0;
    }

    /// <summary>Returns an instance of any health; null if it does not exist or cannot be read.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<ServiceInstance?> FindInstanceAsync(string service, string id, CancellationToken cancellationToken = default)
    {
        var key = KeyOf(service, id);
        try
        {
            var read = await _store.KeyValues.When(Condition.Exists(OperatorDrain.MarkOf(key)))
                .Then(Operation.Get(key)).Else(Operation.Get(key)).CommitAsync(cancellationToken).ConfigureAwait(false);
            var found = _reader.Find(((GetResult)read.Results[0]).KeyValue);
            return found is not null && read.Succeeded ? found with { IsDraining = true } : found;
        }
        catch (RequestRefusedException)
        {
            // The user may have a permission for only this key.
            var read = await _store.KeyValues.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false);
            return _reader.Find(read.KeyValue);
        }
    }

    /// <summary>
    /// Returns the leader of a service, of any health: the instance with the greatest <see cref="ServiceInstance.LeaderToken"/>. Null if
    /// none has announced a leadership.
    /// </summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<ServiceInstance?> FindLeaderAsync(string service, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        return ServiceLeader.Find((await ReadAllAsync(service, cancellationToken).ConfigureAwait(false)).Instances);
    }

    /// <summary>Sets or removes the mark of an <see cref="OperatorDrain"/>. Returns false if there was none to remove.</summary>
    internal async Task<bool> MarkDrainedAsync(string service, string id, bool isDrained, CancellationToken cancellationToken)
    {
        var (keys, mark) = (_store.KeyValues, OperatorDrain.MarkOf(KeyOf(service, id)));
        return isDrained
            ? (await keys.PutAsync(mark, string.Empty, cancellationToken: cancellationToken).ConfigureAwait(false)).Revision > 0
            : (await keys.DeleteAsync(mark, cancellationToken: cancellationToken).ConfigureAwait(false)).Deleted > 0;
    }

    /// <summary>Returns why an instance cannot be read; null if it can be read or does not exist.</summary>
    internal async Task<UnreadableInstance?> FindUnreadableAsync(string service, string id, CancellationToken cancellationToken)
    {
        var read = await _store.KeyValues.GetAsync(KeyOf(service, id), cancellationToken: cancellationToken).ConfigureAwait(false);
        return read.KeyValue is { } key ? _reader.Read(key).Unreadable : null;
    }

    /// <summary>Returns the instances of a service, sorted by id.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="filter">The filter; null for instances that accept requests.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<ServiceInstance>> GetInstancesAsync(
        string service, InstanceFilter? filter = null, CancellationToken cancellationToken = default)
    {
        filter ??= InstanceFilter.Usable;
        return [.. (await ReadAllAsync(service, cancellationToken).ConfigureAwait(false)).Instances.Where(filter.Matches)];
    }

    /// <summary>
    /// Returns the registrations whose values cannot be read, such as a mistake in a document written by hand, with the reason. No query
    /// and no watch shows them among the instances.
    /// </summary>
    /// <param name="service">The name of the service; null for all services.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<UnreadableInstance>> GetUnreadableAsync(
        string? service = null, CancellationToken cancellationToken = default) =>
        (await ReadAllAsync(service, cancellationToken).ConfigureAwait(false)).Unreadable;

    /// <summary>Returns the services that have instances of any health, with the number of instances.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyDictionary<string, int>> GetServicesAsync(CancellationToken cancellationToken = default)
    {
        SortedDictionary<string, int> services = new(StringComparer.Ordinal);
        var pages = _store.KeyValues.GetPagesAsync(
            KeyRange.Prefix(_prefix), new ReadOptions { KeysOnly = true }, cancellationToken: cancellationToken);
        await foreach (var page in pages.ConfigureAwait(false))
        {
            foreach (var key in page.KeyValues)
            {
                var name = Encoding.UTF8.GetString(key.Key.Bytes.Span[_prefix.Bytes.Length..]);
                if (name.Split('/') is [var service, _])
                {
                    services[service] = services.GetValueOrDefault(service) + 1;
                }
            }
        }

        return services;
    }

    /// <summary>
    /// Streams the complete list of matching instances: first the current one, and then a new one after every change. Continues after
    /// broken connections and restarts of servers. If the store has lost data, the list has what it knows now: other instances appear again
    /// when they have noticed the loss, after up to a third of their time to live. Ends when it is cancelled.
    /// </summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="filter">The filter; null for instances that accept requests.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="RequestRefusedException">The user has no permission.</exception>
    public async IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(
        string service, InstanceFilter? filter = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        SortedDictionary<string, ServiceInstance> instances = new(StringComparer.Ordinal);
        await foreach (var batch in WatchChangesAsync(service, filter, cancellationToken).ConfigureAwait(false))
        {
            foreach (var change in batch.Changes)
            {
                if (change.Kind == ServiceChangeKind.Removed)
                {
                    instances.Remove(change.Instance.Id);
                }
                else
                {
                    instances[change.Instance.Id] = change.Instance;
                }
            }

            yield return [.. instances.Values];
        }
    }

    /// <summary>
    /// Streams changes: first all matching instances as one batch of additions, and then every change, grouped by revision. Continues after
    /// broken connections and restarts of servers without missing a change. If history was compacted or lost in the meantime, one batch has
    /// the difference. Ends when it is cancelled.
    /// </summary>
    /// <param name="service">The name of the service; null for all services.</param>
    /// <param name="filter">The filter; null for instances that accept requests.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="RequestRefusedException">The user has no permission.</exception>
    public async IAsyncEnumerable<ServiceChanges> WatchChangesAsync(
        string? service, InstanceFilter? filter = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        filter ??= InstanceFilter.Usable;
        var unreadable = ImmutableSortedDictionary.Create<string, UnreadableInstance>(StringComparer.Ordinal);
        CacheSnapshot? before = null;
        await foreach (var change in PrefixFeed.FollowAsync(_store, PrefixOf(service), cancellationToken).ConfigureAwait(false))
        {
            List<ServiceChange> changes = [];
            var known = unreadable;
            foreach (var key in OperatorDrain.AddAffectedKeys(change).Changes)
            {
                var (after, failure) = key.After is null ? default : _reader.Read(key.After);
                var name = key.Key.ToString();
                unreadable = failure is null ? unreadable.Remove(name) : unreadable.SetItem(name, failure);
                var old = OperatorDrain.Apply(_reader.Find(key.Before), key.Key, before);
                if (FindChange(old, OperatorDrain.Apply(after, key.Key, change.Keys), filter) is { } visible)
                {
                    changes.Add(visible);
                }
            }

            (var isFirst, before) = (before is null, change.Keys);
            if (isFirst || changes.Count > 0 || (filter.IncludesUnreadable && unreadable != known))
            {
                yield return new ServiceChanges(change.Revision, changes)
                {
                    Unreadable = filter.IncludesUnreadable ? [.. unreadable.Values] : [],
                    HasLostData = change.HasLostData,
                };
            }
        }
    }

    /// <summary>Returns all instances of a service, or of all services, and the values that cannot be read, at one revision.</summary>
    internal async Task<(List<ServiceInstance> Instances, List<UnreadableInstance> Unreadable)> ReadAllAsync(
        string? service, CancellationToken cancellationToken)
    {
        List<ServiceInstance> instances = [];
        List<UnreadableInstance> unreadable = [];
        HashSet<Key> drained = [];
        var pages = _store.KeyValues.GetPagesAsync(KeyRange.Prefix(PrefixOf(service)), cancellationToken: cancellationToken);
        await foreach (var page in pages.ConfigureAwait(false))
        {
            drained.UnionWith(page.KeyValues.Select(static key => OperatorDrain.FindInstance(key.Key)).OfType<Key>());
            foreach (var (instance, failure) in page.KeyValues.Select(_reader.Read))
            {
                if (instance is not null)
                {
                    instances.Add(instance);
                }
                else if (failure is not null)
                {
                    unreadable.Add(failure);
                }
            }
        }

        return (drained.Count == 0 ? instances : instances.ConvertAll(ApplyDrain), unreadable);

        ServiceInstance ApplyDrain(ServiceInstance one) =>
            drained.Contains(KeyOf(one.Service, one.Id)) ? one with { IsDraining = true } : one;
    }

    private static void Check(string name, string what)
    {
        if (string.IsNullOrEmpty(name) || name.Contains('/', StringComparison.Ordinal))
        {
            throw new ArgumentException($"'{name}' is empty or has a slash.", what);
        }
    }

    private Key KeyOf(ServiceInstance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        ArgumentException.ThrowIfNullOrEmpty(instance.Address);
        ArgumentOutOfRangeException.ThrowIfNegative(instance.Port);
        ArgumentOutOfRangeException.ThrowIfNegative(instance.Weight);
        return NamedPorts.FindError(instance.Ports) is { } error
            ? throw new ArgumentException(error, nameof(instance))
            : KeyOf(instance.Service, instance.Id);
    }

    private Key KeyOf(string service, string id)
    {
        Check(service, nameof(service));
        Check(id, nameof(id));
        return _prefix.Append($"{service}/{id}");
    }

    /// <summary>Returns the prefix of the keys of a service; null for all services.</summary>
    private Key PrefixOf(string? service)
    {
        if (service is null)
        {
            return _prefix;
        }

        Check(service, nameof(service));
        return _prefix.Append($"{service}/");
    }

    private static ServiceChange? FindChange(ServiceInstance? old, ServiceInstance? after, InstanceFilter filter)
    {
        var before = old is not null && filter.Matches(old) ? old : null;
        return (before, after, after is not null && filter.Matches(after)) switch
        {
            (null, _, false) => null,
            (null, not null, true) => new ServiceChange(ServiceChangeKind.Added, after, null),
            (not null, not null, true) => new ServiceChange(ServiceChangeKind.Changed, after, before),
            (not null, _, _) => new ServiceChange(ServiceChangeKind.Removed, after ?? before, before),
            _ => null,
        };
    }
}
