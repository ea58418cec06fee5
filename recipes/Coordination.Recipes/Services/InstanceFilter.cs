using System.ComponentModel;

namespace Coordination.Recipes;

/// <summary>A filter for instances of a service. An instance has to match all properties. Immutable.</summary>
public sealed record InstanceFilter
{
    /// <summary>Gets the filter for instances that accept requests: not critical and not draining.</summary>
    public static InstanceFilter Usable { get; } = new();

    /// <summary>Gets the filter for all registered instances.</summary>
    public static InstanceFilter All { get; } = new() { WorstHealth = InstanceHealth.Critical, IncludesDraining = true };

    /// <summary>Gets the worst health that matches.</summary>
    /// <value>The default is <see cref="InstanceHealth.Warning"/>.</value>
    public InstanceHealth WorstHealth { get; init; } = InstanceHealth.Warning;

    /// <summary>Gets the worst health that matches, as release 0.1 named it.</summary>
    [Obsolete("Use WorstHealth.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public HealthStatus WorstStatus
    {
        get => (HealthStatus)WorstHealth;
        init => WorstHealth = (InstanceHealth)value;
    }

    /// <summary>Gets a value that indicates whether draining instances match.</summary>
    /// <value>The default is false.</value>
    public bool IncludesDraining { get; init; }

    /// <summary>Gets the tags that an instance must have.</summary>
    /// <value>The default is empty.</value>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Gets the metadata that an instance must have, with the same values.</summary>
    /// <value>The default is empty.</value>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the zone of the instances; null for any.</summary>
    public string? Zone { get; init; }

    /// <summary>Gets the version of the instances; null for any.</summary>
    public string? Version { get; init; }

    /// <summary>
    /// Gets a value that indicates whether a watch of changes also shows registrations that cannot be read, in
    /// <see cref="ServiceChanges.Unreadable"/>.
    /// </summary>
    /// <value>The default is false.</value>
    public bool IncludesUnreadable { get; init; }

    /// <summary>Returns whether an instance matches the filter.</summary>
    /// <param name="instance">The instance.</param>
    public bool Matches(ServiceInstance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return instance.Health <= WorstHealth
            && (IncludesDraining || !instance.IsDraining)
            && (Zone is null || instance.Zone == Zone)
            && (Version is null || instance.Version == Version)
            && HasTags(instance, Tags, StringComparer.Ordinal)
            && Metadata.All(pair => instance.Metadata.TryGetValue(pair.Key, out var value) && value == pair.Value);
    }

    /// <summary>Returns whether an instance has all tags. Many tags are looked up in a set, to avoid quadratic work.</summary>
    internal static bool HasTags(ServiceInstance instance, IReadOnlyCollection<string> tags, StringComparer comparer) =>
        tags.Count <= 8 ? tags.All(tag => instance.Tags.Contains(tag, comparer)) : !tags.Except(instance.Tags, comparer).Any();
}
