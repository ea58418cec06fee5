namespace Coordination.StateMachine.Mvcc;

/// <summary>A part of a partition's history.</summary>
/// <param name="Events">The requested changes, in order. Each revision is complete or missing.</param>
/// <param name="LastRevision">The last revision up to which the history is complete.</param>
/// <param name="IsBeforeLargeRevision">Whether the slice ends because the next revision has too many events for it.</param>
public readonly record struct HistorySlice(ReadOnlyMemory<KeyEvent> Events, long LastRevision, bool IsBeforeLargeRevision = false);
