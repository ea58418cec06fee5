using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Leases;

/// <summary>
/// Tracks revocations of leases whose keys are in several partitions. The home partition keeps the revocations that other partitions have
/// not applied yet; those keep the latest one they applied. Only the applying thread changes it.
/// </summary>
internal sealed class RevocationTable(StateChanges changes)
{
    private readonly SortedDictionary<(long Lease, ulong Incarnation), PendingRevocation> _pending = [];
    private readonly Dictionary<long, int> _pendingByLease = [];
    private readonly SortedDictionary<uint, SortedSet<(ulong Token, long Lease, ulong Incarnation)>> _pendingByPartition = [];

    /// <summary>Gets the partitions that have not applied all revocations yet.</summary>
    public IReadOnlyList<uint> Partitions => [.. _pendingByPartition.Keys];

    /// <summary>Gets the revocations that some partition has not applied yet, by lease.</summary>
    public IReadOnlyList<PendingRevocation> Pending => [.. _pending.Values];

    /// <summary>
    /// Gets the greatest token of a revocation that this partition applied. Shadows that were allowed before it are rejected.
    /// </summary>
    public ulong Watermark { get; private set; }

    /// <summary>Restores the stored revocations.</summary>
    public void Restore(IEnumerable<PendingRevocation> pending, ulong watermark)
    {
        Watermark = watermark;
        foreach (var revocation in pending)
        {
            AddPending(revocation);
        }
    }

    /// <summary>Returns whether other partitions may still have keys of a revoked lease with this id.</summary>
    public bool IsPending(long lease) => _pendingByLease.ContainsKey(lease);

    /// <summary>
    /// Finds revocations that a partition has not applied yet. Of too many, it returns the oldest and the newest ones, so that a backlog
    /// neither starves nor delays later revocations.
    /// </summary>
    public IReadOnlyList<PendingRevocation> Find(uint partition, int countMax) => _pendingByPartition.TryGetValue(partition, out var all)
        ? [.. all.Take(countMax / 2).Union(all.Reverse().Take(countMax / 2)).Select(each => _pending[(each.Lease, each.Incarnation)])]
        : [];

    public void Add(PendingRevocation revocation)
    {
        AddPending(revocation);
        changes.SetPartitionRow(PartitionRows.KeyOf(revocation), PartitionRows.Encode(revocation));
    }

    /// <summary>Records that a partition has ended the lease. Does nothing if that is already known.</summary>
    public void Finish(FinishedRevocation finished)
    {
        var key = (finished.Lease, finished.Incarnation);
        if (!_pending.TryGetValue(key, out var revocation) || !revocation.Partitions.Contains(finished.Partition))
        {
            return;
        }

        var ofPartition = _pendingByPartition[finished.Partition];
        ofPartition.Remove((revocation.Token, revocation.Lease, revocation.Incarnation));
        if (ofPartition.Count == 0)
        {
            _pendingByPartition.Remove(finished.Partition);
        }

        var rest = revocation with { Partitions = revocation.Partitions.Without(finished.Partition) };
        if (rest.Partitions.IsEmpty)
        {
            RemovePending(key);
            changes.SetPartitionRow(PartitionRows.KeyOf(revocation), null);
        }
        else
        {
            _pending[key] = rest;
            changes.SetPartitionRow(PartitionRows.KeyOf(rest), PartitionRows.Encode(rest));
        }
    }

    public void Raise(ulong token)
    {
        if (token > Watermark)
        {
            Watermark = token;
            changes.SetPartitionRow(PartitionRows.WatermarkKey, PartitionRows.EncodeNumber(token));
        }
    }

    private void AddPending(PendingRevocation revocation)
    {
        _pending.Add((revocation.Lease, revocation.Incarnation), revocation);
        _pendingByLease[revocation.Lease] = _pendingByLease.GetValueOrDefault(revocation.Lease) + 1;
        foreach (var partition in revocation.Partitions.Ids)
        {
            if (!_pendingByPartition.TryGetValue(partition, out var ofPartition))
            {
                _pendingByPartition.Add(partition, ofPartition = []);
            }

            ofPartition.Add((revocation.Token, revocation.Lease, revocation.Incarnation));
        }
    }

    private void RemovePending((long Lease, ulong Incarnation) key)
    {
        _pending.Remove(key);
        if (--_pendingByLease[key.Lease] == 0)
        {
            _pendingByLease.Remove(key.Lease);
        }
    }
}
