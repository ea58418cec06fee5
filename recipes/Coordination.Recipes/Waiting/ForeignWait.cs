namespace Coordination.Recipes;

/// <summary>How a <see cref="ForeignLeaseWaiter"/> waits. By default it waits without a limit, and leaves when it is cancelled.</summary>
/// <param name="KeepsPosition">Whether the waiter stays in the queue when the wait ends or is cancelled.</param>
/// <param name="End">Ends the wait for other holders, but no request.</param>
internal readonly record struct ForeignWait(bool KeepsPosition, CancellationToken End);
