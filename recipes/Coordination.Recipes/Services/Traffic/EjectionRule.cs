namespace Coordination.Recipes;

/// <summary>When a failure ejects its instance. The default value never ejects.</summary>
/// <param name="Outages">The number of consecutive attempts without a response that eject it; 0 turns off all ejections.</param>
/// <param name="Peers">
/// The other instances that would get its requests; null if errors and hangs must not eject it. Enumerated only before an ejection.
/// </param>
internal readonly record struct EjectionRule(int Outages, IEnumerable<InstanceState>? Peers)
{
    public const int OutagesDefault = 3;

    /// <summary>
    /// The default for broken connections if only draining instances or versions without weight could take over. A few bad requests must
    /// not send all traffic to a version that was rolled back.
    /// </summary>
    public const int OutagesBeforeLastResort = 20;
}
