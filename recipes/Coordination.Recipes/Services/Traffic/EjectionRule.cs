namespace Coordination.Recipes;

/// <summary>When a failure ejects its instance. The default value never ejects.</summary>
/// <param name="Outages">The number of consecutive attempts without a response that eject it; 0 turns off all ejections.</param>
/// <param name="Peers">
/// The other instances that would get its requests; null if errors and hangs must not eject it. Enumerated only before an ejection.
/// </param>
internal readonly record struct EjectionRule(int Outages, IEnumerable<InstanceState>? Peers)
{
    public const int OutagesDefault = 3;
}
