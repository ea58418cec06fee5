namespace Coordination.Client;

/// <summary>
/// A lease that a session renews, and its deadline. A renewal counts from the moment it was sent, and a tenth of the time to live is held
/// back for clocks that run at different speeds. The deadline is thread-safe. Only the <see cref="RenewalSchedule"/> uses the rest.
/// </summary>
/// <param name="id">The lease.</param>
/// <param name="timeToLive">The granted time to live.</param>
/// <param name="grantedAt">The time at which the grant was requested.</param>
/// <param name="time">The clock.</param>
internal sealed class KeptLease(LeaseId id, TimeSpan timeToLive, long grantedAt, TimeProvider time)
{
    private const double ValidShare = 0.9;

    private readonly Lock _lock = new();
    private long _renewedAt = grantedAt;
    private TimeSpan _validFor = timeToLive * ValidShare;
    private LeaseLossCause _cause;
    private ulong _clusterId;
    private ulong _term;
    private long _revision;

    public LeaseId Id => id;

    public TimeSpan TimeToLive => timeToLive;

    /// <summary>Gets or sets the function that learns of the lease's end, on a thread that may run the application's code.</summary>
    public Action<LeaseLossCause>? OnEnded { get; set; }

    /// <inheritdoc cref="LeaseSession.HasChangingKeys"/>
    public bool HasChangingKeys { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets or sets the time at which the next renewal is due.</summary>
    public long DueAt { get; set; } = grantedAt;

    /// <summary>Gets or sets the time at which the pending renewal was sent, or null. A lease has at most one.</summary>
    public long? SentAt { get; set; }

    /// <summary>Gets or sets the time by which the current connection must have renewed the lease; null if no renewal is owed.</summary>
    public long? LateAt { get; set; }

    /// <summary>Gets or sets the number of connections in a row that have not renewed it in time.</summary>
    public int LateLinks { get; set; }

    /// <summary>Gets the reason why the lease has ended. It never changes again after that.</summary>
    public LeaseLossCause Cause
    {
        get
        {
            lock (_lock)
            {
                return RemainingLocked() > TimeSpan.Zero ? LeaseLossCause.None : _cause;
            }
        }
    }

    /// <summary>Gets the time for which the lease lasts without another renewal; zero when it has ended.</summary>
    public TimeSpan Remaining
    {
        get
        {
            lock (_lock)
            {
                return RemainingLocked();
            }
        }
    }

    /// <summary>Extends the deadline. A lease that has ended stays so, even if the servers still had it.</summary>
    public void Extend(long sentAt, TimeSpan granted)
    {
        lock (_lock)
        {
            if (RemainingLocked() > TimeSpan.Zero)
            {
                (_renewedAt, _validFor) = (sentAt, granted * ValidShare);
            }
        }
    }

    /// <summary>Ends the lease, unless it has ended.</summary>
    public void End(LeaseLossCause cause)
    {
        lock (_lock)
        {
            _cause = RemainingLocked() > TimeSpan.Zero ? cause : _cause;
        }
    }

    /// <summary>
    /// Notes the store of a grant or renewal. Returns true if it was restored since the last one: it has another id, or has skipped
    /// revisions in another term. Joining a partition also skips revisions. A lower revision means nothing, because members can lag.
    /// </summary>
    public bool UpdateStore(ulong clusterId, long revision, ulong term)
    {
        if (revision <= 0)
        {
            return false;
        }

        var hasLeapt = (term == 0 || term != _term) && RevisionLeap.IsLeap(revision - _revision, timeToLive);
        var isRestored = _revision > 0 && (clusterId != _clusterId || hasLeapt);
        (_clusterId, _term, _revision) = (clusterId, term, isRestored ? revision : Math.Max(_revision, revision));
        return isRestored;
    }

    private TimeSpan RemainingLocked()
    {
        var remaining = _validFor - time.GetElapsedTime(_renewedAt);
        _cause = _cause == LeaseLossCause.None && remaining <= TimeSpan.Zero ? LeaseLossCause.NotRenewedInTime : _cause;
        return _cause == LeaseLossCause.None ? remaining : TimeSpan.Zero;
    }
}
