using System.Collections.Immutable;
using System.Numerics;
using Index = System.Collections.Immutable.ImmutableDictionary<
    (string? Machine, string Id), System.Collections.Immutable.ImmutableSortedSet<Coordination.Client.Key>>;

namespace Coordination.Consul;

/// <summary>The instances of the registry at one revision, with indexes for the routes that have only an id. Immutable.</summary>
internal sealed class CatalogContent
{
    private readonly CacheSnapshot _snapshot;
    private readonly ImmutableDictionary<Key, Registration> _instances = ImmutableDictionary<Key, Registration>.Empty;
    private readonly ImmutableHashSet<Key> _failing = [];

    // Each id is listed without a machine, and also with its own, because thousands of machines can have the same id.
    private Index _services = Index.Empty;
    private Index _checks = Index.Empty;
    private ImmutableDictionary<string, ImmutableSortedSet<Key>> _machines = ImmutableDictionary<string, ImmutableSortedSet<Key>>.Empty;
    private ImmutableDictionary<string, ImmutableSortedSet<Key>> _names =
        ImmutableDictionary.Create<string, ImmutableSortedSet<Key>>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Creates the content after some keys have changed.</summary>
    public CatalogContent(Key prefix, CatalogContent? before, RegistryState registry, IEnumerable<Key> changed)
    {
        _snapshot = registry.Keys!;
        if (before is not null)
        {
            (_instances, _failing, _services, _checks) = (before._instances, before._failing, before._services, before._checks);
            (_machines, _names) = (before._machines, before._names);
        }

        foreach (var key in changed.Select(key => InstanceOf(prefix, key)).Distinct())
        {
            if (_instances.TryGetValue(key, out var old))
            {
                (_instances, _failing) = (_instances.Remove(key), _failing.Remove(key));
                UpdateIndexes(old, keys => keys.Remove(key));
            }

            if (_snapshot.Find(key) is { } stored && InstanceDocument.FindName(prefix, key) is var (service, id)
                && registry.Services.GetValueOrDefault(RegistryState.Qualify(service, registry.Name))?.GetValueOrDefault(id) is { } found)
            {
                // Blocking queries wait for a higher revision, so they would not see that a renewal has confirmed an instance.
                var instance = registry.Unconfirmed.Contains(stored.Lease) ? InstanceDocument.Read(service, id, stored)
                    : registry.Name.Length == 0 ? found
                    : found with { Service = service };
                var registration = new Registration(stored, instance, [.. _snapshot.GetRange(Registration.TimersOf(key))]);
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
    public IEnumerable<Registration> GetRange(KeyRange range) => Get(_snapshot.GetRange(range).Select(static key => key.Key));

    /// <summary>Returns the instances that have these keys.</summary>
    public IEnumerable<Registration> Get(IEnumerable<Key> keys) =>
        WithWeightUnits(keys.Select(key => _instances.GetValueOrDefault(key)).OfType<Registration>());

    public static IEnumerable<Registration> WithWeightUnits(IEnumerable<Registration> instances) =>
        from instance in instances
        group instance by instance.Instance.Service into service
        let unit = service.Aggregate(
            Registration.WeightFactor, static (unit, one) => (int)BigInteger.GreatestCommonDivisor(unit, one.Weight))
        from one in service
        select unit == one.WeightUnit ? one : one with { WeightUnit = unit };

    /// <summary>Returns the instances that were registered with the agent of a machine.</summary>
    public IEnumerable<Registration> GetOnMachine(string machine) =>
        _machines.GetValueOrDefault(machine, []).Select(key => _instances[key]);

    /// <summary>Returns the registered name of a service. The lookup ignores case.</summary>
    public string GetSpelling(string service)
    {
        var names = _names.GetValueOrDefault(service, []).Select(key => _instances[key].Instance.Service);
        return names.Contains(service) ? service : names.FirstOrDefault(service);
    }

    public string? FindText(Key key) => _snapshot.Find(key)?.Value.ToString();

    /// <summary>Returns the instance that a caller means by an id.</summary>
    public Registration? FindService(string id, Origin origin) => Find(_services, id, origin);

    public Registration? FindByCheck(string id, Origin origin) => Find(_checks, id, origin);

    /// <summary>Returns the earlier registration that a new one replaces. It can have another name.</summary>
    public Registration? FindReplaced(RegistrationDraft draft, Origin origin) => List(_services, null, draft.Section.Id)
        .Where(old => old.Section is not null && origin.Replaces(old, draft.Instance))
        .MinBy(old => (old.Machine != origin.Machine, !origin.IsOnNodeOf(old)));

    /// <summary>Returns the key of the instance that a key belongs to: the part before a second slash.</summary>
    private static Key InstanceOf(Key prefix, Key key)
    {
        var start = prefix.Bytes.Length + key.Bytes.Span[prefix.Bytes.Length..].IndexOf((byte)'/') + 1;
        return key.Bytes.Span[start..].IndexOf((byte)'/') is >= 0 and var length ? key.Bytes[..(start + length)] : key;
    }

    private Registration? Find(Index index, string id, Origin origin) =>
        (origin.Machine is null ? null : List(index, origin.Machine, id).FirstOrDefault()) ?? origin.Choose(List(index, null, id));

    private IEnumerable<Registration> List(Index index, string? machine, string id) =>
        index.GetValueOrDefault((machine, id), []).Select(key => _instances[key]);

    private void UpdateIndexes(Registration registration, Func<ImmutableSortedSet<Key>, ImmutableSortedSet<Key>> change)
    {
        _names = UpdateEntry(_names, registration.Instance.Service);
        _machines = registration.Machine is { } machine ? UpdateEntry(_machines, machine) : _machines;

        // Nodes and registrations in the catalogue belong to no agent.
        if (registration.IsOfAgent || registration is { OwnNode: null, Section.ImportedFrom: not null })
        {
            _services = Update(_services, registration.Id);
            _checks = (registration.Section?.Checks ?? []).Select(static check => check.Id).Aggregate(_checks, Update);
        }

        Index Update(Index index, string id) => UpdateEntry(UpdateEntry(index, (null, id)), (registration.Machine, id));

        ImmutableDictionary<T, ImmutableSortedSet<Key>> UpdateEntry<T>(ImmutableDictionary<T, ImmutableSortedSet<Key>> index, T name)
            where T : notnull =>
            change(index.GetValueOrDefault(name, [])) is { IsEmpty: false } keys ? index.SetItem(name, keys) : index.Remove(name);
    }
}
