using System.Collections.Immutable;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes;

/// <summary>What a <see cref="RegistryCopy"/> knows at one moment. Immutable; an unchanged service is the same object as before.</summary>
/// <param name="Name">The name of the registry; empty for the first or only one.</param>
internal sealed record RegistryState(string Name)
{
    /// <summary>Separates the name of a service from that of its registry, as in <c>orders@west</c>.</summary>
    public const char Separator = '@';

    public static Instances NoInstances { get; } = ImmutableSortedDictionary.Create<string, ServiceInstance>(StringComparer.Ordinal);

    public static ImmutableSortedDictionary<string, Instances> NoServices { get; } =
        ImmutableSortedDictionary.Create<string, Instances>(StringComparer.Ordinal);

    /// <summary>Gets the valid instances by service and id, including the kept ones.</summary>
    public ImmutableSortedDictionary<string, Instances> Services { get; init; } = NoServices;

    /// <summary>Gets the traffic splits in force, including those of rollouts.</summary>
    public ServiceSplits Splits { get; init; } = ServiceSplits.None;

    /// <summary>Gets <see cref="Services"/> with the effective weights.</summary>
    public ImmutableSortedDictionary<string, Instances> WeightedServices => Splits.Weigh(Services);

    /// <summary>Gets the registrations that cannot be read, or whose address is invalid.</summary>
    public ImmutableSortedDictionary<Key, UnreadableInstance> Unreadable { get; init; } =
        ImmutableSortedDictionary<Key, UnreadableInstance>.Empty;

    /// <summary>Gets the keys as the store has them; null until they were read, and while they must be read again.</summary>
    public CacheSnapshot? Keys { get; init; }

    /// <summary>Gets a value that indicates whether the store has sent its instances since the start.</summary>
    public bool IsLive { get; init; }

    /// <summary>Gets a value that indicates whether instances of an earlier process were restored.</summary>
    public bool IsRestored { get; init; }

    /// <summary>Gets why the registry cannot be followed, such as a missing permission; null if the store is at most away.</summary>
    public Exception? Failure { get; init; }

    /// <summary>Gets the identity of the store, with the highest known revision; null if it is unknown.</summary>
    public StoreIdentity? Store { get; init; }

    /// <summary>Gets the time until which instances are kept that the store has lost; null if it lost none.</summary>
    public DateTimeOffset? KeepsUntil { get; init; }

    /// <summary>Gets a value that indicates whether the store has lost data, and was not read since.</summary>
    public bool IsLossUnread { get; init; }

    /// <summary>Gets the leases that were restored from a backup, and have not been renewed since.</summary>
    public ImmutableHashSet<LeaseId> Unconfirmed { get; init; } = [];

    /// <summary>Gets the instances that the store has lost or has only with an unconfirmed lease, until they register again.</summary>
    public ImmutableHashSet<(string Service, string Id)> Kept { get; init; } = [];

    /// <summary>Gets the newest leaderships. Instances in <see cref="Services"/> have no token of an earlier one.</summary>
    public NewestTokens Tokens { get; init; } = NewestTokens.None;

    /// <summary>Gets a value that indicates whether an operator has drained the registry's site.</summary>
    public bool IsDrained { get; init; }

    /// <summary>Gets since when the registry of another site has not responded; null while it responds, and for other registries.</summary>
    public DateTimeOffset? StaleSince { get; init; }

    public SiteStatus Status => StaleSince is not null ? SiteStatus.Stale : IsDrained ? SiteStatus.Drained : SiteStatus.Active;

    /// <summary>Gets a value that indicates whether readers need not wait for the registry any longer.</summary>
    public bool IsSettled => IsLive || IsRestored || StaleSince is not null;

    /// <summary>Returns the name that a service has among those of several registries.</summary>
    public static string Qualify(string service, string registry) => registry.Length == 0 ? service : $"{service}{Separator}{registry}";

    /// <summary>Returns the state with instances set, or removed where they are null. None of them is a kept one afterwards.</summary>
    public RegistryState With(IReadOnlyCollection<(string Service, string Id, ServiceInstance? Instance)> changes)
    {
        var (services, tokens) = (Services, Tokens);
        foreach (var service in changes.GroupBy(static change => change.Service, StringComparer.Ordinal))
        {
            var instances = services.GetValueOrDefault(service.Key, NoInstances).ToBuilder();
            foreach (var (_, id, instance) in service)
            {
                if (instance is null)
                {
                    instances.Remove(id);
                }
                else
                {
                    instances[id] = instance;
                }
            }

            // Tokens can restart after a data loss. Recording the old tokens would permanently hide new leaders.
            if (KeepsUntil is null && service.Any(static change => change.Instance?.LeaderToken is not null))
            {
                tokens = tokens.Supersede(instances, services);
            }

            services = instances.Count == 0 ? services.Remove(service.Key) : services.SetItem(service.Key, instances.ToImmutable());
        }

        var kept = Kept.Except(changes.Select(static change => (change.Service, change.Id)));
        return this with { Services = services, Tokens = tokens, Kept = kept };
    }
}
