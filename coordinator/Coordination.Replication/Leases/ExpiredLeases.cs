using System.Diagnostics.CodeAnalysis;

namespace Coordination.Replication.Leases;

/// <summary>
/// The leases that wait for their revocation. Those with the same TTL that expired in the same second form a group, and the groups take
/// turns, so that a mass expiry does not delay other leases. Guarded by the lock of <see cref="LeaseTimers"/>.
/// </summary>
internal sealed class ExpiredLeases(long timestampFrequency)
{
    private readonly Dictionary<(long Ttl, long Second), Queue<TimedLease>> _groups = [];
    private readonly Queue<(long Ttl, long Second)> _turns = [];

    public void Add(TimedLease lease)
    {
        var key = (lease.TtlSeconds, lease.Expiry / timestampFrequency);
        if (!_groups.TryGetValue(key, out var group))
        {
            _groups.Add(key, group = []);
            _turns.Enqueue(key);
        }

        group.Enqueue(lease);
    }

    public bool TryTake([NotNullWhen(true)] out TimedLease? lease)
    {
        if (!_turns.TryDequeue(out var key))
        {
            lease = null;
            return false;
        }

        var group = _groups[key];
        lease = group.Dequeue();
        if (group.Count > 0)
        {
            _turns.Enqueue(key);
        }
        else
        {
            _groups.Remove(key);
        }

        return true;
    }

    public void Clear()
    {
        _groups.Clear();
        _turns.Clear();
    }
}
