namespace Coordination.StateMachine.Mvcc;

/// <summary>The work of a write, and how it depends on other writes that are applied before it.</summary>
/// <param name="Steps">The work on the current state, as in <see cref="WriteCost.Steps"/>.</param>
/// <param name="Scans">How many times it can visit a key that another write changes.</param>
/// <param name="ChangedKeys">The keys that it can put or delete.</param>
public readonly record struct WriteWork(long Steps, long Scans, long ChangedKeys)
{
    /// <summary>Gets the most that it loads for its result.</summary>
    public long ResultBytes { get; init; }
}
