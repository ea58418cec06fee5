namespace Coordination.Replication.Waiting;

/// <summary>
/// Waits in a <see cref="WaiterTable"/> for a change of one key, and possibly for its turn in a queue. One thread at a time sets its
/// properties and passes it to a table. The internal members are guarded by the lock of that table.
/// </summary>
/// <param name="key">The key, whose bytes must not change.</param>
public abstract class TableWaiter(ReadOnlyMemory<byte> key)
{
    /// <summary>Gets the key.</summary>
    public ReadOnlyMemory<byte> Key => key;

    /// <summary>Gets or sets the queue; null to wait only for a change of the key.</summary>
    public QueueRules? Queue { get; set; }

    /// <summary>Gets or sets the create revision that is its position in the queue; 0 for the end.</summary>
    public long Token { get; set; }

    /// <summary>Gets or sets the oldest revision that may decide. It must be at least the token.</summary>
    public long Revision { get; set; }

    /// <summary>Gets the table that it was last passed to; null after <see cref="WaiterTable.Remove"/>.</summary>
    public WaiterTable? Table { get; internal set; }

    /// <summary>Gets or sets the copy of its queue. A woken waiter keeps it, so that its next check need not load it again.</summary>
    internal QueueCopy? Copy { get; set; }

    /// <summary>Gets or sets its place among the waiters of that copy; null if it does not wait for its turn.</summary>
    internal QueuePlace? Place { get; set; }

    /// <summary>Gets or sets its neighbours among the waiters for the same key.</summary>
    internal TableWaiter? Previous { get; set; }

    /// <inheritdoc cref="Previous"/>
    internal TableWaiter? Next { get; set; }

    /// <summary>
    /// Notifies the owner that the state may have changed, at most once for each <see cref="WaiterTable.Check"/>. The applying thread calls
    /// it, so it must not block.
    /// </summary>
    public abstract void Wake();
}
