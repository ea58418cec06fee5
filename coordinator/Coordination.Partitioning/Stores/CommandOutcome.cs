using Coordination.StateMachine.Apply;

namespace Coordination.Partitioning.Stores;

/// <summary>What applying a command in some partition gave.</summary>
/// <param name="Error">Why it was refused, or none.</param>
/// <param name="Revision">The partition's revision afterwards.</param>
internal readonly record struct CommandOutcome(ApplyError Error, long Revision)
{
    /// <summary>Gets the number of keys that have arrived, after a part of a join.</summary>
    public int JoinedKeys { get; init; }
}
