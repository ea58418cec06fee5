using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Waiting;

/// <summary>The state of a <see cref="TableWaiter"/> at one revision.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Key">The waiter's own key.</param>
/// <param name="HasTurn">Whether fewer waiters than permits are ahead. False without a queue.</param>
/// <param name="IsDelayed">Whether the waiter has its turn, and the queue's delay marker exists.</param>
public readonly record struct WaiterState(long Revision, KeyState Key, bool HasTurn = false, bool IsDelayed = false);
