using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Store;

namespace Coordination.Replication.Leases;

/// <summary>
/// Tracks when leases expire, on a <see cref="LeaseClock"/> that stops while renewals are impossible. Only the leader's runs. A new leader
/// gives each lease its full time to live, or the last checkpoint, plus an election timeout. Renewals and queries come from any thread,
/// all other calls from the replica's loop. The loop proposes the revocation of expired leases in its own term, so that a replaced leader
/// revokes nothing. <see cref="InheritedLeases"/> limits what repeated leader changes add.
/// </summary>
public sealed class LeaseTimers
{
    /// <summary>The maximum time to live of a lease in seconds, as in etcd.</summary>
    public const long TtlSecondsMax = 9_000_000_000;

    /// <summary>The result for a lease of a batch that must be renewed separately. It is a part of the peer protocol.</summary>
    internal const long NotRenewed = -1;

    private const int RevokedKeptMax = 1024;

    private readonly Lock _gate = new();
    private readonly LeaseClock _time;
    private readonly Dictionary<long, TimedLease> _leases = [];
    private readonly List<LeaseRemaining> _checkpointResets = [];
    private readonly InheritedLeases _inherited;
    private readonly ExpiredLeases _expired;
    private PriorityQueue<TimedLease, long> _byExpiry = new();
    private bool _isLeading;

    internal LeaseTimers(TimeProvider time, TimeSpan electionTimeout)
    {
        _time = new LeaseClock(time, electionTimeout / 2);
        _inherited = new InheritedLeases(_time);
        _expired = new ExpiredLeases(time.TimestampFrequency);
        MinTtlSeconds = (long)Math.Ceiling(electionTimeout.TotalSeconds * 1.5);
    }

    /// <summary>Gets the minimum time to live of a lease in seconds: one and a half election timeouts, rounded.</summary>
    public long MinTtlSeconds { get; }

    /// <inheritdoc cref="Hosting.PartitionHostOptions.Listening"/>
    internal Task Listening { get; init; } = Task.CompletedTask;

    /// <inheritdoc cref="IReplicaScheduler.Continuations"/>
    internal TaskCreationOptions Continuations { get; init; } = TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Gets the length of the expiry queue, which can include revoked leases.</summary>
    internal int Queued => _byExpiry.Count;

    /// <summary>Gets a value that indicates whether this replica is the leader and tracks the leases.</summary>
    public bool IsLeading
    {
        get
        {
            lock (_gate)
            {
                return _isLeading;
            }
        }
    }

    /// <summary>
    /// Renews a lease. The caller must have confirmed that this replica is the leader. An expired lease cannot be renewed: the call waits
    /// until it is revoked. If the state has a checkpoint with less time, the call waits until that is removed, because the next leader
    /// would use it.
    /// </summary>
    public ValueTask<LeaseRenewal> RenewAsync(long id)
    {
        lock (_gate)
        {
            if (!_isLeading || !_leases.TryGetValue(id, out var lease))
            {
                return ValueTask.FromResult(new LeaseRenewal(_isLeading, 0));
            }

            if (TryExtendLocked(lease, _time.GetTimestamp()))
            {
                return lease.IsCheckpointed
                    ? new ValueTask<LeaseRenewal>(RemoveCheckpointLockedAsync(lease))
                    : ValueTask.FromResult(new LeaseRenewal(true, lease.TtlSeconds));
            }

            lease.Revocation ??= NewDecision();
            return new ValueTask<LeaseRenewal>(lease.Revocation.Task);
        }
    }

    /// <summary>Gets a value that indicates whether there are no leases.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _leases.Count == 0;
            }
        }
    }

    /// <summary>Finds the remaining time of a lease; null if it does not exist or this replica is not the leader.</summary>
    public LeaseRemainder? FindRemaining(long id)
    {
        lock (_gate)
        {
            return _leases.TryGetValue(id, out var lease)
                ? new LeaseRemainder(lease.TtlSeconds, (lease.Expiry - _time.GetTimestamp()) / _time.TimestampFrequency)
                : null;
        }
    }

    /// <summary>
    /// Renews leases like <see cref="RenewAsync"/>, but never waits, so that no lease delays the others. Returns the time to live of each
    /// in seconds, 0 if it does not exist, or <see cref="NotRenewed"/>. Returns no results if this replica is not the leader.
    /// </summary>
    internal long[] Renew(long[] ids)
    {
        var results = new long[ids.Length];
        lock (_gate)
        {
            if (!_isLeading)
            {
                return [];
            }

            var now = _time.GetTimestamp();
            for (var i = 0; i < ids.Length; i++)
            {
                if (_leases.TryGetValue(ids[i], out var lease))
                {
                    results[i] = TryExtendLocked(lease, now) && !lease.IsCheckpointed ? lease.TtlSeconds : NotRenewed;
                }
            }
        }

        return results;
    }

    /// <summary>Finds the ids of all leases; null if this replica is not the leader.</summary>
    internal long[]? FindAll()
    {
        lock (_gate)
        {
            return _isLeading ? [.. _leases.Keys] : null;
        }
    }

    /// <summary>Takes time from a lease. Returns true if it has expired.</summary>
    internal bool Shorten(long id, TimeSpan time)
    {
        lock (_gate)
        {
            if (!_leases.TryGetValue(id, out var lease))
            {
                return false;
            }

            var now = _time.GetTimestamp();
            if (lease.Expiry > now)
            {
                var ticks = time.TotalSeconds * _time.TimestampFrequency;
                lease.Expiry = ticks < lease.Expiry - now ? lease.Expiry - (long)ticks : now;
                _byExpiry.Enqueue(lease, lease.Expiry);
            }

            return lease.Expiry <= now;
        }
    }

    /// <summary>Called when this replica becomes the leader.</summary>
    internal void StartLeading(IReadOnlyList<StoredLease> leases, TimeSpan extension, ulong term = 0)
    {
        lock (_gate)
        {
            ClearLocked();
            _isLeading = true;
            var (now, grace) = (_time.GetTimestamp(), (long)(extension.TotalSeconds * _time.TimestampFrequency));
            TimedLease[] inherited = [.. leases.Select(stored => NewLease(stored, now + grace))];
            _inherited.Start(inherited, grace, term);
            Array.ForEach(inherited, AddLocked);
        }
    }

    /// <summary>Called when this replica is no longer the leader.</summary>
    internal void StopLeading()
    {
        lock (_gate)
        {
            ClearLocked();
            _isLeading = false;
        }
    }

    /// <summary>Called when a snapshot has replaced the state.</summary>
    internal void Replaced()
    {
        lock (_gate)
        {
            _inherited.ForgetAll();
        }
    }

    /// <inheritdoc cref="LeaseClock.OnTick"/>
    internal void OnTick(ulong confirmedRound, ulong committed, ulong applied)
    {
        lock (_gate)
        {
            if (Listening.IsCompleted)
            {
                _time.OnTick(confirmedRound, committed, applied);
            }
        }
    }

    /// <summary>Called when a lease was granted.</summary>
    internal void Granted(long id, long ttlSeconds)
    {
        lock (_gate)
        {
            if (_isLeading)
            {
                AddLocked(NewLease(new StoredLease(id, ttlSeconds, 0), _time.GetTimestamp()));
            }
        }
    }

    /// <summary>Called when a lease was revoked.</summary>
    internal void Revoked(long id)
    {
        lock (_gate)
        {
            _inherited.Forget(id);
            if (_leases.Remove(id, out var lease))
            {
                // Renewals that waited for the removal of a checkpoint fail, because the lease no longer exists.
                lease.End(new LeaseRenewal(true, 0));
            }

            // Revoked leases would otherwise stay in the queue for their whole TTL.
            if (_byExpiry.Count > (2 * _leases.Count) + RevokedKeptMax)
            {
                _byExpiry = new(_byExpiry.UnorderedItems.Where(item => IsCurrentLocked(item.Element)));
            }
        }
    }

    /// <summary>Called when an alarm rejected a revocation. It is proposed again if the lease is still expired.</summary>
    internal void Refused(long id)
    {
        lock (_gate)
        {
            if (_leases.TryGetValue(id, out var lease) && lease.Revocation is not null)
            {
                _byExpiry.Enqueue(lease, lease.Expiry);
            }
        }
    }

    /// <summary>Called when checkpoints were applied.</summary>
    internal void Checkpointed(IReadOnlyList<LeaseRemaining> remaining)
    {
        lock (_gate)
        {
            for (var i = 0; i < remaining.Count; i++)
            {
                var lease = _leases.GetValueOrDefault(remaining[i].Id);
                if (remaining[i].Seconds > 0)
                {
                    if (remaining[i].Seconds > lease?.TtlSeconds)
                    {
                        // A takeover marks the leases when this replica already leads.
                        lease.IsCheckpointed = lease.IsUnconfirmed = true;
                    }

                    if (lease is { IsInherited: true })
                    {
                        _inherited.Remember(lease);
                    }

                    continue;
                }

                _inherited.Forget(remaining[i].Id);
                if (lease?.CheckpointRemoval is { } takingBack)
                {
                    lease.IsCheckpointed = false;
                    lease.IsUnconfirmed = false;
                    lease.CheckpointRemoval = null;
                    takingBack.TrySetResult(new LeaseRenewal(true, lease.TtlSeconds));
                }
            }
        }
    }

    /// <summary>Called when checkpoints were not proposed or not applied. The removals among them are proposed again.</summary>
    internal void Postpone(IReadOnlyList<LeaseRemaining> checkpoints)
    {
        lock (_gate)
        {
            _checkpointResets.AddRange(
                checkpoints.Where(each => each.Seconds == 0 && _leases.GetValueOrDefault(each.Id)?.CheckpointRemoval is not null));
        }
    }

    /// <summary>Adds the ids of expired leases whose revocation must be proposed now. Returns whether more may be waiting.</summary>
    /// <param name="due">Receives the ids.</param>
    /// <param name="costMax">The cost after which no further lease is added.</param>
    /// <param name="costOf">Returns the cost of revoking a lease; null for 1.</param>
    internal bool TakeDue(List<long> due, int costMax, Func<long, int>? costOf = null)
    {
        CollectExpired();
        for (var cost = 0L; cost < costMax; cost += costOf?.Invoke(due[^1]) ?? 1)
        {
            if (TryTakeExpired() is not { } id)
            {
                return false;
            }

            due.Add(id);
        }

        return true;
    }

    /// <summary>Called when the revocation of a lease could not be proposed. It is proposed again at the next check.</summary>
    internal void Postpone(long id)
    {
        lock (_gate)
        {
            if (_leases.TryGetValue(id, out var lease))
            {
                _byExpiry.Enqueue(lease, lease.Expiry);
            }
        }
    }

    /// <summary>
    /// Returns the checkpoints to store: the remaining time of all leases that live longer than <paramref name="interval"/>.
    /// </summary>
    internal IReadOnlyList<LeaseRemaining> TakeCheckpoints(TimeSpan interval)
    {
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            List<LeaseRemaining> remaining = [];
            foreach (var lease in _leases.Values)
            {
                var seconds = (lease.Expiry - now + _time.TimestampFrequency - 1) / _time.TimestampFrequency;
                if (lease.TtlSeconds > interval.TotalSeconds && seconds > 0 && lease.Revocation is null && lease.CheckpointRemoval is null)
                {
                    remaining.Add(lease.ToCheckpoint(seconds));
                    lease.IsCheckpointed = true;
                }
            }

            return remaining;
        }
    }

    /// <inheritdoc cref="InheritedLeases.TakeCheckpoints"/>
    internal IReadOnlyList<LeaseRemaining> TakeInheritedCheckpoints(int countMax)
    {
        lock (_gate)
        {
            return Listening.IsCompleted ? _inherited.TakeCheckpoints(countMax) : [];
        }
    }

    /// <summary>Returns the checkpoints to remove, because the leases were renewed.</summary>
    internal IReadOnlyList<LeaseRemaining> TakeCheckpointResets()
    {
        lock (_gate)
        {
            if (_checkpointResets.Count == 0)
            {
                return [];
            }

            LeaseRemaining[] resets = [.. _checkpointResets];
            _checkpointResets.Clear();
            return resets;
        }
    }

    private TaskCompletionSource<LeaseRenewal> NewDecision() => new(Continuations);

    private void CollectExpired()
    {
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            while (_byExpiry.TryPeek(out var lease, out var scheduled) && scheduled <= now)
            {
                _byExpiry.Dequeue();
                if (!IsCurrentLocked(lease))
                {
                    continue;
                }

                if (lease.Expiry > now)
                {
                    // The lease was renewed after it was queued.
                    _byExpiry.Enqueue(lease, lease.Expiry);
                    continue;
                }

                _expired.Add(lease);
            }
        }
    }

    private long? TryTakeExpired()
    {
        lock (_gate)
        {
            while (_expired.TryTake(out var lease))
            {
                if (IsCurrentLocked(lease))
                {
                    lease.Revocation ??= NewDecision();
                    return lease.Id;
                }
            }

            return null;
        }
    }

    private bool IsCurrentLocked(TimedLease lease) => _leases.GetValueOrDefault(lease.Id) == lease;

    /// <summary>Gives a lease its full time again, unless it has expired.</summary>
    private bool TryExtendLocked(TimedLease lease, long now)
    {
        if (lease.Revocation is not null || lease.Expiry <= now)
        {
            return false;
        }

        lease.Expiry = now + Ticks(lease.TtlSeconds);
        lease.IsInherited = false;
        return true;
    }

    private TimedLease NewLease(StoredLease stored, long start) => new(stored.Id, stored.TtlSeconds)
    {
        Expiry = start + Ticks(stored.SecondsLeft),
        IsCheckpointed = stored.RemainingSeconds > 0,
        IsUnconfirmed = stored.IsUnconfirmed,
    };

    private void AddLocked(TimedLease lease)
    {
        _leases[lease.Id] = lease;
        _byExpiry.Enqueue(lease, lease.Expiry);
    }

    private Task<LeaseRenewal> RemoveCheckpointLockedAsync(TimedLease lease)
    {
        if (lease.CheckpointRemoval is null)
        {
            lease.CheckpointRemoval = NewDecision();
            _checkpointResets.Add(new LeaseRemaining(lease.Id, 0));
        }

        return lease.CheckpointRemoval.Task;
    }

    private void ClearLocked()
    {
        foreach (var lease in _leases.Values)
        {
            lease.End(default);
        }

        _leases.Clear();
        _byExpiry.Clear();
        _expired.Clear();
        _inherited.Stop();
        _checkpointResets.Clear();
    }

    /// <summary>Never overflows: 9,000,000,000 seconds are 9e18 nanoseconds, just below what a long holds.</summary>
    private long Ticks(long seconds)
    {
        var longest = (long.MaxValue / 2) / _time.TimestampFrequency;
        return Math.Min(seconds, longest) * _time.TimestampFrequency;
    }
}
