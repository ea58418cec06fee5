namespace Coordination.Client;

/// <summary>The options of a read.</summary>
public sealed record ReadOptions
{
    internal static readonly ReadOptions Default = new();

    /// <summary>Gets the revision to read at; 0 for the current one.</summary>
    /// <value>The default is 0.</value>
    public long Revision { get; init; }

    /// <summary>
    /// Gets a value that indicates whether any member may respond from its own state. Such a read is faster and works without a leader, but
    /// it can be stale. Other reads are linearizable: they show every write that was acknowledged before.
    /// </summary>
    /// <value>The default is false.</value>
    public bool AllowStale { get; init; }

    /// <summary>Gets a value that indicates whether the response omits the values.</summary>
    /// <value>The default is false.</value>
    public bool KeysOnly { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the server may leave out the keys of a range that have no lease. Transactions, etcd and earlier
    /// releases return them, so the caller must check the leases, too.
    /// </summary>
    internal bool LeasedOnly { get; init; }
}
