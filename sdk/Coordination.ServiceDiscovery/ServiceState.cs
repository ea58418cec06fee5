using System.Collections.Concurrent;

namespace Coordination.ServiceDiscovery;

/// <summary>What is known of a service, until the next state replaces it.</summary>
/// <param name="Instances">The usable instances; null while they are unknown.</param>
/// <param name="Refusal">The reason why the registry refused to return them; otherwise null.</param>
/// <param name="Replaced">Cancelled when the next state is known.</param>
internal sealed record ServiceState(IReadOnlyList<ServiceInstance>? Instances, Exception? Refusal, CancellationTokenSource Replaced)
{
    /// <summary>Gets a value that indicates whether the registry has answered.</summary>
    public bool IsAnswered => Instances is not null || Refusal is not null;

    /// <summary>Gets a value that indicates whether the instances have named an election, now or earlier.</summary>
    public bool HasElection { get; init; }

    /// <summary>Gets the leader; null if there is none, or if it is critical.</summary>
    public ServiceInstance? Leader { get; init; }

    /// <summary>Gets those of the instances that are in the local site. Only they can be followers of its leader.</summary>
    public IReadOnlyList<ServiceInstance> Local { get; init; } = [];

    /// <summary>Gets all local instances, of any health.</summary>
    public IReadOnlyList<ServiceInstance> Registered { get; init; } = [];

    public ServiceSplit? Split { get; init; }

    /// <summary>Gets the cached targets by the scheme and host of a URL.</summary>
    public ConcurrentDictionary<string, CallTargets> Targets { get; } = new(StringComparer.Ordinal);

    public static ServiceState Of(IReadOnlyList<ServiceInstance>? instances, Exception? refusal = null) =>
        new(instances, refusal, new CancellationTokenSource());
}
