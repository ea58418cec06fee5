using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Leases;

/// <summary>
/// The replicated state of a lease: its stored fields and its keys. The leader tracks the remaining time; only its checkpoints are part of
/// the state.
/// </summary>
internal sealed class Lease(StoredLease stored)
{
    private readonly SortedSet<byte[]> _keys = new(ByteOrder.Instance);

    public long Id { get; } = stored.Id;

    /// <summary>Gets or sets the stored fields. The id never changes.</summary>
    public StoredLease Stored { get; set; } = stored;

    /// <summary>Gets the attached keys, in order.</summary>
    public IReadOnlyCollection<byte[]> Keys => _keys;

    /// <summary>Gets the total length of the attached keys.</summary>
    public long KeyBytes { get; private set; }

    /// <summary>Gets the first attached key; null if there is none.</summary>
    public byte[]? FirstKey => _keys.Min;

    /// <summary>Finds the first attached key that is not before a key. A null key is after all others.</summary>
    public byte[]? FindKeyFrom(byte[]? key) =>
        key is not null && _keys.Max is { } last && ByteOrder.Instance.Compare(key, last) <= 0 ? _keys.GetViewBetween(key, last).Min : null;

    /// <summary>Attaches a key. Returns false if it is attached already.</summary>
    public bool Attach(byte[] key)
    {
        var isAdded = _keys.Add(key);
        KeyBytes += isAdded ? key.Length : 0;
        return isAdded;
    }

    /// <summary>Detaches a key. Returns false if it is not attached.</summary>
    public bool Detach(byte[] key)
    {
        var isRemoved = _keys.Remove(key);
        KeyBytes -= isRemoved ? key.Length : 0;
        return isRemoved;
    }
}
