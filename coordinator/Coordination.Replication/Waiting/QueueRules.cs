using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Waiting;

/// <summary>Describes what a waiter waits for.</summary>
/// <param name="Keys">All keys with a prefix that ends with a slash.</param>
/// <param name="Permits">The number of waiters that can have their turn at the same time.</param>
/// <param name="IsWaiterName">
/// Selects the waiters among the keys with a lease, by the part after the prefix. Null if all keys count, also those without a lease.
/// </param>
/// <param name="DelayMarker">The key of the delay marker; empty for none.</param>
public sealed record QueueRules(
    KeyRange Keys, int Permits, Func<ReadOnlySpan<byte>, bool>? IsWaiterName, ReadOnlyMemory<byte> DelayMarker = default);
