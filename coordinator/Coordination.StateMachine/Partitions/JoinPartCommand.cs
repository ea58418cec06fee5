namespace Coordination.StateMachine.Partitions;

/// <summary>
/// A part of a <see cref="JoinCommand"/> that is too large for one log entry on a slow link. The partition keeps the parts aside, and
/// applies the join with the last one. Returns a <see cref="JoinProgress"/>. A part without keys, or one that is not the next, only reports
/// the progress.
/// </summary>
/// <param name="Part">The join, with the keys of this part.</param>
/// <param name="First">The number of keys in the earlier parts.</param>
/// <param name="Total">The number of keys in all parts, at least 1.</param>
public sealed record JoinPartCommand(JoinCommand Part, int First, int Total) : PartitionCommand
{
    /// <summary>Gets a value that indicates whether the part completes the join.</summary>
    public bool IsLast => First + Part.Keys.Count == Total;
}
