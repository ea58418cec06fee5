namespace Coordination.Recipes;

/// <summary>
/// What belongs to an acquired lock besides its ownership: the metrics, the description for operators, and the way to release it. Its
/// <see cref="LockHandle"/> calls <see cref="ReleaseAsync"/> once.
/// </summary>
internal sealed class LockHold
{
    /// <summary>The time after which a holder is described again. Most locks are released earlier, and need no further write.</summary>
    private static readonly TimeSpan DescribedAfter = TimeSpan.FromSeconds(1);

    private readonly LeaseLock _owner;
    private readonly QueueEntry _entry;
    private readonly bool _hasBorrowedLease;
    private readonly DateTime _joined;
    private readonly long _acquired;
    private readonly ITimer _description;

    /// <summary>Null for a lock.</summary>
    private readonly CountedLeadership? _leadership;

    /// <param name="owner">The lock.</param>
    /// <param name="entry">The holder's position in the queue.</param>
    /// <param name="ownership">The holder's key.</param>
    /// <param name="joined">The time at which the holder joined the queue.</param>
    /// <param name="hasBorrowedLease">Whether the release also returns the lease.</param>
    public LockHold(LeaseLock owner, QueueEntry entry, KeyOwnership ownership, DateTimeOffset joined, bool hasBorrowedLease)
    {
        (_owner, _entry, Ownership, _hasBorrowedLease) = (owner, entry, ownership, hasBorrowedLease);
        (_joined, _acquired) = (joined.UtcDateTime, owner.Time.GetTimestamp());
        _description = owner.Time.CreateTimer(static hold => ((LockHold)hold!).Describe(), this, DescribedAfter, Timeout.InfiniteTimeSpan);
        Limit = owner.TryLimit(ownership);
        if (owner.IsElection)
        {
            _leadership = new CountedLeadership(owner.Name, ownership.LostToken);
        }
    }

    public KeyOwnership Ownership { get; }

    /// <summary>Gets the maximum hold time; null if there is none.</summary>
    public HoldLimit? Limit { get; }

    /// <summary>Gets the telemetry of the wait that has led to this hold.</summary>
    public LockTelemetry Telemetry { get; init; }

    /// <summary>Sets the reason that the release gives. It has no effect with the caller's lease.</summary>
    public void Explain(RevocationReason reason)
    {
        if (_hasBorrowedLease)
        {
            _entry.Session.Reason = reason;
        }
    }

    public ValueTask ReleaseAsync()
    {
        Limit?.Stop();
        if (Limit is { IsExceeded: true } && _entry.Session.Reason is null)
        {
            Explain(RevocationReason.Failed("it exceeded its maximum hold time"));
        }

        _description.Dispose();
        Ownership.StopWatching();
        Telemetry.EndHold(_owner.Time.GetElapsedTime(_acquired), Ownership, Limit is { IsExceeded: true });
        _leadership?.End();
        return _hasBorrowedLease ? _owner.ReleaseWithSessionAsync(_entry) : _owner.ReleaseAsync(_entry);
    }

    private void Describe() => _ = Ownership.IsLost ? null : _owner.Descriptions.AddHolderAsync(
        _entry.Session, Ownership.Holder, _owner.DescribeHolder(_joined, _owner.Time.GetUtcNow() - _owner.Time.GetElapsedTime(_acquired)));

    /// <summary>Counts a leadership until it is lost or released.</summary>
    private sealed class CountedLeadership
    {
        private readonly Key _election;
        private readonly CancellationTokenRegistration _loss;
        private int _isCounted = 1;

        public CountedLeadership(Key election, CancellationToken lost)
        {
            _election = election;
            RecipeTelemetry.LeadershipChanged(election, 1);
            _loss = lost.Register(Uncount);
        }

        public void End()
        {
            _loss.Unregister();
            Uncount();
        }

        private void Uncount()
        {
            if (Interlocked.Exchange(ref _isCounted, 0) != 0)
            {
                RecipeTelemetry.LeadershipChanged(_election, -1);
            }
        }
    }
}
