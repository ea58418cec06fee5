namespace Coordination.Replication.Watching;

/// <summary>A watched range with its part of the sorted keys of a write.</summary>
/// <param name="Watched">The range.</param>
/// <param name="Start">The position of its first key.</param>
/// <param name="End">The position after its last key.</param>
internal readonly record struct TouchedRange(WatchedRange Watched, int Start, int End);
