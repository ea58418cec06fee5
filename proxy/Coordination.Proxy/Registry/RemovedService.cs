using System.Collections.Immutable;
using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>
/// A service whose last instance was removed. Its routes are kept for a time, so that requests get 503, which clients retry, and not 404,
/// which caches may store.
/// </summary>
/// <param name="Instances">The removed instances, marked as draining.</param>
/// <param name="Until">When the routes are removed.</param>
internal sealed record RemovedService(ImmutableSortedDictionary<string, ServiceInstance> Instances, DateTimeOffset Until)
{
    /// <summary>How long routes are kept by default if the store has no <see cref="ExpectedService"/> for them.</summary>
    public static readonly TimeSpan KeepDefault = TimeSpan.FromMinutes(10);

    /// <summary>Gets a value that indicates whether the instances drained before they were removed.</summary>
    public bool HasDrained { get; private init; }

    /// <summary>Gets a value that indicates whether the routes stay until the service is retired.</summary>
    public bool IsExpected => Until == DateTimeOffset.MaxValue;

    /// <summary>Creates it from the last registered instances.</summary>
    public static RemovedService Of(ImmutableSortedDictionary<string, ServiceInstance> instances, DateTimeOffset until) =>
        new(instances.SetItems(instances.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { IsDraining = true }))), until)
        {
            HasDrained = instances.Values.All(static instance => instance.IsDraining),
        };

    /// <summary>Creates it from its record in the store.</summary>
    public static RemovedService Of(string service, ExpectedService record)
    {
        var instance = StoppedService.ToInstance(service, record);
        return Of(RegistryState.NoInstances.Add(instance.Id, instance), DateTimeOffset.MaxValue);
    }

    public ExpectedService ToRecord()
    {
        var last = MajorityMetadata.Of([.. Instances.Values], ServicePolicy.Default).Representative!;
        return new ExpectedService(last.Id, HasDrained, new(MetadataKeys.Normalize(last.Metadata)));
    }
}
