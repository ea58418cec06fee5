using System.Collections.Immutable;

namespace Coordination.Proxy;

/// <summary>The applications of all registries. Immutable; an update without a change returns the same object.</summary>
internal sealed class KnownOwners(IReadOnlyList<KnownOwner> all)
{
    public static KnownOwners None { get; } = new([]);

    public IReadOnlyList<KnownOwner> All => all;

    /// <summary>Gets the services that have lost their owner. Their rejected routes must not return as those of removed services.</summary>
    public ImmutableHashSet<string> Abandoned { get; private init; } = ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a copy with the applications among the keys of a registry.</summary>
    public KnownOwners With(RegistryState registry, string prefix)
    {
        if (registry.Keys is not { } keys)
        {
            return this;
        }

        var start = RouteOwner.KeyOf(prefix, string.Empty);
        var before = all.Where(owner => owner.Registry == registry.Name).ToDictionary(static owner => owner.Application);

        // Instances that the store has lost are kept for a while, and so are their owners.
        Dictionary<string, KnownOwner> after = registry.KeepsUntil is null ? [] : new(before);
        foreach (var key in keys.GetRange(KeyRange.Prefix(start)))
        {
            var name = key.Key.ToString()[start.Length..];
            var known = before.GetValueOrDefault(name);
            if (!name.Contains('/', StringComparison.Ordinal))
            {
                // An unreadable key lifts no restriction.
                after[name] = known?.Revision == key.ModRevision
                    ? known
                    : new(registry.Name, name, RouteOwner.Find(key.Value) ?? known?.Owned ?? new([name], [$"/{name}"]), key.ModRevision);
            }
        }

        return after.Count == before.Count && after.All(pair => ReferenceEquals(pair.Value, before.GetValueOrDefault(pair.Key)))
            ? this
            : With([.. all.Where(owner => owner.Registry != registry.Name), .. after.Values]);
    }

    /// <summary>Returns a copy in which an application of the first registry owns something else.</summary>
    public KnownOwners With(string application, RouteOwner owned) => With(
        [.. all.Where(owner => owner.Registry.Length > 0 || owner.Application != application), new(string.Empty, application, owned, 0)]);

    private KnownOwners With(IReadOnlyList<KnownOwner> next) => new(next)
    {
        Abandoned = Abandoned.Union(all.SelectMany(static owner => owner.GetServiceNames()))
            .Except(next.SelectMany(static owner => owner.GetServiceNames())),
    };
}
