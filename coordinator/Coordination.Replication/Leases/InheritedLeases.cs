using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Leases;

/// <summary>
/// Checkpoints the leases that have not been renewed since a leader change, so that further changes do not restart their TTL. Leases that
/// are renewed stay out of the log. Guarded by the lock of <see cref="LeaseTimers"/>.
/// </summary>
/// <remarks>
/// A checkpoint has whole seconds, and each new leader adds a grace period, so short leaderships alone would never end a lease. Therefore,
/// a replica that leads again resumes its own timer if the lease has had a checkpoint ever since. No other leader can have renewed it: a
/// renewal is acknowledged only after the removal of the checkpoint is committed.
/// </remarks>
internal sealed class InheritedLeases(LeaseClock clock)
{
    /// <summary>The age of a leadership, divided by the time between two checkpoints. So long leases cause few writes.</summary>
    private const int AgePerInterval = 8;

    /// <summary>The prime of Knuth's multiplicative hash.</summary>
    private const ulong Scatter = 2_654_435_761;

    private readonly Queue<(TimedLease Lease, long Due)> _waiting = [];
    private readonly Dictionary<long, long> _expiries = [];
    private long _began;
    private long _grace;
    private long? _delayEnd;

    private long Second => clock.TimestampFrequency;

    /// <summary>Takes the leases of a new leader, whose expiries include the grace period.</summary>
    public void Start(TimedLease[] leases, long grace, ulong term)
    {
        (_began, _grace) = (clock.GetTimestamp(), grace);

        // The renewals that waited for the election come first, unless this replica's last leadership was too short for that.
        var due = _delayEnd is null ? _began + Second : _began;
        _delayEnd = _began + Second;

        // A leadership can end before it has reached all leases, so each one begins elsewhere.
        var first = (int)(unchecked(term * Scatter) % (ulong)Math.Max(1, leases.Length));
        for (var i = 0; i < leases.Length; i++)
        {
            var lease = leases[(first + i) % leases.Length];
            lease.IsInherited = true;
            if (lease.IsCheckpointed)
            {
                lease.Expiry = Math.Min(lease.Expiry, _expiries.GetValueOrDefault(lease.Id, long.MaxValue));
                _expiries[lease.Id] = lease.Expiry;
            }

            _waiting.Enqueue((lease, due));
        }
    }

    public void Stop() => _waiting.Clear();

    /// <summary>Returns the checkpoints to propose now.</summary>
    public IReadOnlyList<LeaseRemaining> TakeCheckpoints(int countMax)
    {
        var now = clock.GetTimestamp();
        _delayEnd = now < _delayEnd ? _delayEnd : null;
        List<LeaseRemaining>? checkpoints = null;
        while (checkpoints?.Count != countMax && _waiting.TryPeek(out var next) && next.Due <= now)
        {
            var lease = _waiting.Dequeue().Lease;
            if (lease is { IsInherited: true, Revocation: null })
            {
                var seconds = (lease.Expiry - _grace - now + Second - 1) / Second;
                (checkpoints ??= []).Add(lease.ToCheckpoint(Math.Max(1, seconds)));
                lease.IsCheckpointed = true;
                _waiting.Enqueue((lease, now + Math.Max(Second, (now - _began) / AgePerInterval)));
            }
        }

        return checkpoints ?? (IReadOnlyList<LeaseRemaining>)[];
    }

    /// <summary>Called on the leader when the checkpoint of an inherited lease was applied.</summary>
    public void Remember(TimedLease lease) => _expiries[lease.Id] = lease.Expiry;

    /// <summary>Called on every replica when a lease or its checkpoint was removed.</summary>
    public void Forget(long id) => _expiries.Remove(id);

    /// <summary>Called when this replica may have missed such removals.</summary>
    public void ForgetAll() => _expiries.Clear();
}
