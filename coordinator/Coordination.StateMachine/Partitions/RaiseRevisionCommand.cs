namespace Coordination.StateMachine.Partitions;

/// <summary>
/// Skips revisions that a lost history may have used, and compacts all history. A partition that still receives its keys begins to serve
/// at the new revision or later. A retired partition stays unchanged.
/// </summary>
/// <param name="From">
/// The last revision of the older data. The command has no effect if the history is compacted beyond it, so only the first of several
/// such commands counts.
/// </param>
/// <param name="Revision">The minimum revision afterwards, greater than <paramref name="From"/>.</param>
public sealed record RaiseRevisionCommand(long From, long Revision) : PartitionCommand;
