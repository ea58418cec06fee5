namespace Coordination.Client;

/// <summary>A key whose holder must learn of its removal even while the thread pool is blocked.</summary>
internal interface IHeldKey
{
    /// <summary>Gets the key, with the prefix of its namespace.</summary>
    Key Key { get; }

    long CreateRevision { get; }

    LeaseId Lease { get; }

    /// <summary>Called on a dedicated thread, if the key was deleted, has lost its lease, or may no longer be read.</summary>
    void OnRemoved();
}
