namespace Coordination.Formats;

/// <summary>The keys of the rollouts of a registry; see docs/reference/registry-layout.md.</summary>
/// <param name="RegistryPrefix">The key prefix of the registry.</param>
internal sealed record RolloutKeys(string RegistryPrefix)
{
    public static RolloutKeys Default { get; } = new("services/");

    /// <summary>Gets the prefix of the keys with a <see cref="Rollout"/>. The name of the service follows it.</summary>
    public string Prefix => $"{RegistryPrefix.TrimEnd('/')}-rollouts/";

    /// <summary>Returns the prefix of the keys with the <see cref="StepCounts"/> of a service. The id of a proxy follows it.</summary>
    public string CountsOf(string service) => $"{RegistryPrefix.TrimEnd('/')}-rollouts-counts/{service}/";
}
