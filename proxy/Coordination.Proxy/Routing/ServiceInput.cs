using System.Collections.Immutable;

namespace Coordination.Proxy;

/// <summary>
/// Everything that the plan of a service depends on. <see cref="ServicePlanner"/> gets nothing else, so a plan stays valid while its input
/// is the same.
/// </summary>
/// <param name="Name">The name of the service in the proxy.</param>
/// <param name="Origin">Its name in its registry, and the registry's name.</param>
/// <param name="Instances">Its instances, for each spelling of its name.</param>
/// <param name="IsRemoved">Whether these are no longer registered. They then only declare routes.</param>
/// <param name="Policy">Its settings in the document.</param>
/// <param name="HasDocumentRoutes">Whether the document has routes to it, which replace its default route.</param>
/// <param name="IsHidden">Whether it has only the routes of the document, whatever its settings are.</param>
/// <param name="Rollout">The split of its rollout; null for none.</param>
/// <param name="Remote">Its instances in the sites to which it may fail over.</param>
/// <param name="LocalStatus">The status of the local site.</param>
internal readonly record struct ServiceInput(
    string Name,
    (string Service, string Registry) Origin,
    ImmutableSortedDictionary<string, ServiceInstance>[] Instances,
    bool IsRemoved,
    ServicePolicy Policy,
    bool HasDocumentRoutes,
    bool IsHidden,
    RolloutSplit? Rollout,
    RemoteService[] Remote,
    SiteStatus LocalStatus)
{
    /// <summary>Compares the arrays by their elements, and all other members as a record does.</summary>
    public bool IsSame(ServiceInput other) => Instances.SequenceEqual(other.Instances) && Remote.SequenceEqual(other.Remote)
        && this == other with { Instances = Instances, Remote = Remote };
}
