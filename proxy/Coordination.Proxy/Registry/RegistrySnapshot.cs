using System.Collections.Immutable;

namespace Coordination.Proxy;

/// <summary>
/// The known state of all registries at one moment. Immutable; the instances of an unchanged service are the same object as before.
/// </summary>
/// <param name="Services">All instances by service name in the proxy and instance id.</param>
/// <param name="Document">The configuration document in force; null for none.</param>
internal sealed record RegistrySnapshot(
    ImmutableSortedDictionary<string, ImmutableSortedDictionary<string, ServiceInstance>> Services, StoredDocument? Document)
{
    public static RegistrySnapshot Empty { get; } = new(RegistryState.NoServices, null);

    /// <summary>Gets the state of each registry by name.</summary>
    public IReadOnlyDictionary<string, RegistryState> Registries { get; init; } =
        ImmutableSortedDictionary.Create<string, RegistryState>(StringComparer.Ordinal);

    /// <summary>Gets the services whose last instance was removed, by name.</summary>
    public ImmutableSortedDictionary<string, RemovedService> RemovedServices { get; init; } =
        ImmutableSortedDictionary.Create<string, RemovedService>(StringComparer.Ordinal);

    /// <summary>Gets the splits of rollouts by service. They replace those of the document.</summary>
    public ImmutableSortedDictionary<string, RolloutSplit> Rollouts { get; init; } =
        ImmutableSortedDictionary.Create<string, RolloutSplit>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Gets a value that indicates whether the first read of the rollouts is pending.</summary>
    public bool LacksRollouts { get; init; }

    /// <summary>Gets the newest version of the document if it is unreadable; null if <see cref="Document"/> is the newest one.</summary>
    public UnreadableDocument? UnreadableDocument { get; init; }

    /// <summary>Gets the services that this or another document protects.</summary>
    public KnownProtection Protection { get; init; } = KnownProtection.None;

    /// <summary>Gets the applications, with the services and routes that they own.</summary>
    public KnownOwners Owners { get; init; } = KnownOwners.None;

    /// <summary>Gets why the protection mark of the document cannot be stored; null if it can.</summary>
    public Refusal? MarkRefusal { get; init; }

    /// <summary>Gets a value that indicates whether it is known if a document exists.</summary>
    public bool IsDocumentKnown { get; init; }

    /// <summary>Gets a value that indicates whether the proxy's user lacks the permission to read the document.</summary>
    public bool IsDocumentDenied { get; init; }

    /// <summary>Gets a value that indicates whether all registries and the document are loaded, from the store or the state file.</summary>
    public bool IsComplete =>
        IsDocumentKnown && !LacksRollouts && Registries.Values.All(registry => registry.IsSettled);

    /// <summary>Returns whether another snapshot is the same, ignoring the revisions of the stores.</summary>
    public bool IsSame(RegistrySnapshot? other) => other is not null && ReferenceEquals(Services, other.Services)
        && Document == other.Document && Protection == other.Protection && Owners == other.Owners
        && IsDocumentDenied == other.IsDocumentDenied
        && RemovedServices.SequenceEqual(other.RemovedServices)
        && Rollouts.Values.SequenceEqual(other.Rollouts.Values)
        && Registries.Values.All(status => other.Registries.GetValueOrDefault(status.Name) is var was
            && (was?.KeepsUntil, was?.Status ?? SiteStatus.Active) == (status.KeepsUntil, status.Status)
            && (status.KeepsUntil is null || (was?.IsLossUnread, was?.Kept.Count) == (status.IsLossUnread, status.Kept.Count)));

    /// <summary>Returns a copy in which some services have the instances that they have in a registry.</summary>
    public RegistrySnapshot WithServices(IEnumerable<string> names, RegistryState registry) => this with
    {
        Services = names.Aggregate(
            Services,
            (all, name) => registry.Services.TryGetValue(name, out var instances) ? all.SetItem(name, instances) : all.Remove(name)),
    };

    /// <summary>Returns a copy with updated <see cref="RemovedServices"/>.</summary>
    /// <param name="before">The previous snapshot.</param>
    /// <param name="services">The services that may have lost their last instance or have instances again.</param>
    /// <param name="until">When services without instances are removed.</param>
    public RegistrySnapshot WithRemovedServices(RegistrySnapshot before, IEnumerable<string> services, DateTimeOffset until)
    {
        var removed = RemovedServices.ToBuilder();
        foreach (var service in services)
        {
            if (Services.ContainsKey(service))
            {
                removed.Remove(service);
            }
            else if (before.Services.TryGetValue(service, out var last))
            {
                removed[service] = RemovedService.Of(last, until);
            }
        }

        return this with { RemovedServices = removed.ToImmutable() };
    }

    /// <summary>Returns a copy with the splits of these rollouts. Of several for one service, the last one applies.</summary>
    public RegistrySnapshot WithRollouts(IEnumerable<RolloutSplit> splits) =>
        this with { Rollouts = Rollouts.Clear().SetItems(splits.Select(static split => KeyValuePair.Create(split.Service, split))) };

    /// <summary>Returns a copy with the same document and only these instances.</summary>
    public RegistrySnapshot WithInstances(IEnumerable<ServiceInstance> instances) => this with
    {
        Services = new RegistryState(RegistryNames.First)
            .With([.. instances.Select(instance => (instance.Service, instance.Id, (ServiceInstance?)instance))]).Services,
    };
}
