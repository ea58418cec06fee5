namespace Coordination.Client;

/// <summary>A key whose holder must learn of its removal even while the thread pool is blocked.</summary>
internal interface IHeldKey
{
    /// <summary>Gets the key, with the prefix of its namespace.</summary>
    Key Key { get; }

    long CreateRevision { get; }

    LeaseId Lease { get; }

    /// <summary>Gets the key's entry into a queue; null if it is in none.</summary>
    LockEntry? Entry { get; }

    /// <summary>Returns whether the part of a key after the prefix of the queue is that of a waiter.</summary>
    bool IsWaiterName(ReadOnlySpan<byte> name);

    /// <summary>Called on a dedicated thread, if the key no longer gives its right, or may no longer be read.</summary>
    void OnRemoved();
}
