using System.Collections.Immutable;
using Index = System.Collections.Immutable.ImmutableDictionary<
    string, System.Collections.Immutable.ImmutableSortedSet<Coordination.Client.Key>>;

namespace Coordination.Consul;

/// <summary>The instances of the registry at one revision, with indexes for the routes that have only an id. Immutable.</summary>
internal sealed class CatalogContent
{
    private readonly CacheSnapshot _snapshot;
    private readonly ImmutableDictionary<Key, Registration> _instances = ImmutableDictionary<Key, Registration>.Empty;
    private readonly ImmutableHashSet<Key> _failing = [];
    private Index _services = Index.Empty;
    private Index _checks = Index.Empty;

    /// <summary>Creates the content after some keys have changed.</summary>
    public CatalogContent(Key prefix, CatalogContent? before, CacheSnapshot snapshot, IEnumerable<Key> changed)
    {
        _snapshot = snapshot;
        if (before is not null)
        {
            (_instances, _failing, _services, _checks) = (before._instances, before._failing, before._services, before._checks);
        }

        foreach (var key in changed.Select(key => InstanceOf(prefix, key)).Distinct())
        {
            if (_instances.TryGetValue(key, out var old))
            {
                (_instances, _failing) = (_instances.Remove(key), _failing.Remove(key));
                UpdateIndexes(old, keys => keys.Remove(key));
            }

            if (Registration.Find(prefix, snapshot.Find(key), snapshot.GetRange(Registration.TimersOf(key))) is { } registration)
            {
                _instances = _instances.Add(key, registration);
                _failing = registration.HasExpiredCheck || registration.Checks.Any(IsCountingDown) ? _failing.Add(key) : _failing;
                UpdateIndexes(registration, keys => keys.Add(key));
            }
        }
    }

    /// <summary>Gets the instances with an expired check, or with a critical one that will deregister them.</summary>
    public IEnumerable<Registration> Failing => _failing.Select(key => _instances[key]);

    public static bool IsCountingDown(Check check) => check is { Status: InstanceHealth.Critical, DeregisterSeconds: > 0 };

    /// <summary>Returns the instances in a range, sorted by their keys.</summary>
    public IEnumerable<Registration> GetRange(KeyRange range) =>
        _snapshot.GetRange(range).Select(key => _instances.GetValueOrDefault(key.Key)).OfType<Registration>();

    /// <summary>Returns the instance with an id. If there are several, those of this API come first, and then the name decides.</summary>
    public Registration? FindService(string id) => Find(_services, id);

    public Registration? FindByCheck(string id) => Find(_checks, id);

    /// <summary>Returns the key of the instance that a key belongs to: the part before a second slash.</summary>
    private static Key InstanceOf(Key prefix, Key key)
    {
        var start = prefix.Bytes.Length + key.Bytes.Span[prefix.Bytes.Length..].IndexOf((byte)'/') + 1;
        return key.Bytes.Span[start..].IndexOf((byte)'/') is >= 0 and var length ? key.Bytes[..(start + length)] : key;
    }

    private Registration? Find(Index index, string id) =>
        index.GetValueOrDefault(id)?.Select(key => _instances[key]).MinBy(static registration => registration.Section is null);

    private void UpdateIndexes(Registration registration, Func<ImmutableSortedSet<Key>, ImmutableSortedSet<Key>> change)
    {
        // Registrations in the catalogue belong to no agent.
        if (registration.Section?.Node is null)
        {
            _services = Update(_services, registration.Id);
            _checks = (registration.Section?.Checks ?? []).Select(static check => check.Id).Aggregate(_checks, Update);
        }

        Index Update(Index index, string id) =>
            change(index.GetValueOrDefault(id, [])) is { IsEmpty: false } keys ? index.SetItem(id, keys) : index.Remove(id);
    }
}
