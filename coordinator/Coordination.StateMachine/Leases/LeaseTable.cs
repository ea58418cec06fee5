using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Leases;

/// <summary>The leases of a partition by id, and the lease of each key. Only the applying thread changes it.</summary>
internal sealed class LeaseTable
{
    private readonly SortedDictionary<long, Lease> _leases = [];
    private readonly ConcurrentDictionary<string, long> _owned = new(concurrencyLevel: 1, capacity: 1, StringComparer.Ordinal);
    private readonly ConcurrentDictionary<long, string> _owners = new(concurrencyLevel: 1, capacity: 1);

    public IReadOnlyCollection<Lease> All => _leases.Values;

    /// <summary>Gets the number of keys that are attached to leases.</summary>
    public long KeyCount { get; private set; }

    public bool TryFind(long id, [NotNullWhen(true)] out Lease? lease) => _leases.TryGetValue(id, out lease);

    public bool Exists(long id) => _leases.ContainsKey(id);

    /// <summary>Returns the number of an application's leases. Thread-safe.</summary>
    public long CountOf(string owner) => _owned.GetValueOrDefault(owner);

    /// <summary>Returns the application that owns a lease, or null. Thread-safe.</summary>
    public string? FindOwner(long id) => _owners.GetValueOrDefault(id);

    /// <summary>Restores the stored leases, without their keys.</summary>
    public void Restore(IEnumerable<StoredLease> leases)
    {
        foreach (var lease in leases)
        {
            _leases.Add(lease.Id, new Lease(lease));
            AddOwner(lease);
        }
    }

    public void Add(StoredLease stored, StateChanges changes)
    {
        _leases.Add(stored.Id, new Lease(stored));
        AddOwner(stored);
        changes.SetLease(stored);
    }

    /// <summary>Updates the stored fields of an existing lease.</summary>
    public void Replace(StoredLease stored, StateChanges changes)
    {
        _leases[stored.Id].Stored = stored;
        changes.SetLease(stored);
    }

    public void Remove(long id, StateChanges changes)
    {
        if (_leases.Remove(id, out var removed))
        {
            KeyCount -= removed.Keys.Count;
            RemoveOwner(id);
        }

        changes.RemoveLease(id);
    }

    /// <summary>Records that another partition may have keys of a lease. Ignores shadows, whose home partition records it.</summary>
    public void Attach(long id, uint partition, StateChanges changes)
    {
        var lease = _leases[id].Stored;
        if (!lease.IsShadow && !lease.Partitions.Contains(partition))
        {
            Replace(lease with { Partitions = lease.Partitions.With(partition) }, changes);
        }
    }

    /// <summary>Creates a shadow for the lease of a received key if it does not exist; 0 means no lease.</summary>
    public void AddShadowOfUnknown(long id, StateChanges changes)
    {
        if (id != 0 && !Exists(id))
        {
            Add(new StoredLease(id, 0, 0, IsShadow: true), changes);
        }
    }

    /// <summary>Moves a key from one lease to another; 0 means no lease. A revoked lease no longer has keys.</summary>
    public void Move(byte[] key, long from, long to)
    {
        if (from == to)
        {
            return;
        }

        if (from != 0 && _leases.TryGetValue(from, out var old) && old.Detach(key))
        {
            KeyCount--;
        }

        if (to != 0)
        {
            var exists = _leases.TryGetValue(to, out var next);
            Invariant.Check(exists, $"A key cannot be attached to lease {to}, which does not exist.");
            KeyCount += next!.Attach(key) ? 1 : 0;
        }
    }

    private void AddOwner(StoredLease lease)
    {
        if (lease.Owner is { } owner)
        {
            _owners[lease.Id] = owner;
            _owned[owner] = CountOf(owner) + 1;
        }
    }

    private void RemoveOwner(long id)
    {
        if (_owners.TryRemove(id, out var owner) && --_owned[owner] == 0)
        {
            _owned.TryRemove(owner, out _);
        }
    }
}
