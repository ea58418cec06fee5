using System.Diagnostics.CodeAnalysis;

namespace Coordination.Client;

/// <summary>
/// Orders renewals by the time they are due, and responses by the time they are overdue, so that the keeper of thousands of leases looks
/// only at those whose time has come. Used only by the keeper's loop.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="answerMax">The timeout of a response. For short leases it is shorter.</param>
internal sealed class RenewalSchedule(TimeProvider time, TimeSpan answerMax)
{
    /// <summary>The number of renewals within a time to live.</summary>
    private const int RenewalsPerTimeToLive = 3;

    /// <summary>
    /// A lease is renewed early, in a batch with others, if it is due within this part (1/n) of the time between two renewals. Batches cost
    /// the client and the servers much less than single renewals.
    /// </summary>
    private const int BatchShare = 4;

    /// <summary>Every lease once. Leases of ended sessions are removed when they become due.</summary>
    private readonly PriorityQueue<KeptLease, long> _due = new();

    /// <summary>
    /// The renewals that were sent, by the time their response is overdue. Answered ones are removed when they come first.
    /// </summary>
    private readonly PriorityQueue<KeptLease, long> _unanswered = new();

    private long _batchUntil = long.MinValue;

    /// <summary>Gets a value that indicates whether a renewal has no response yet.</summary>
    public bool HasUnanswered =>
        _unanswered.UnorderedItems.Any(static sent => sent.Element is { SentAt: not null, Session.IsLost: false });

    /// <summary>Returns the time at which the first renewal of a new lease is due. Can be called from any thread.</summary>
    public long FirstDue(TimeSpan timeToLive) => After(time.GetTimestamp(), timeToLive / RenewalsPerTimeToLive);

    public void Add(KeptLease lease) => _due.Enqueue(lease, lease.DueAt);

    /// <summary>
    /// Starts with a new stream. Renewals without a response are due immediately: the response was lost with the old stream.
    /// </summary>
    public void Restart(IEnumerable<KeptLease> leases)
    {
        _due.Clear();
        _unanswered.Clear();
        var now = time.GetTimestamp();
        foreach (var lease in leases)
        {
            lease.DueAt = lease.SentAt is null ? lease.DueAt : now;
            lease.SentAt = null;
            Add(lease);
        }
    }

    /// <summary>Abandons a pending renewal between two streams, and sets the time of the next one. Any thread.</summary>
    public void Postpone(KeptLease lease, TimeSpan delay) => (lease.SentAt, lease.DueAt) = (null, After(time.GetTimestamp(), delay));

    /// <summary>Takes the next lease to renew, and marks its renewal as sent.</summary>
    public bool TryTakeDue([NotNullWhen(true)] out KeptLease? lease)
    {
        while (_due.TryPeek(out lease, out var dueAt))
        {
            var now = time.GetTimestamp();
            if (lease.Session.IsLost)
            {
                _due.Dequeue();
            }
            else if (lease.SentAt is null && dueAt <= Math.Max(now, _batchUntil))
            {
                _due.Dequeue();
                Send(lease, now, isInTime: dueAt <= now);
                return true;
            }
            else
            {
                break;
            }
        }

        _batchUntil = long.MinValue;
        lease = null;
        return false;
    }

    /// <summary>Returns the time until the next renewal or response is due, or less.</summary>
    /// <exception cref="TimeoutException">A response is overdue.</exception>
    public TimeSpan GetWait()
    {
        var now = time.GetTimestamp();
        var next = _due.TryPeek(out _, out var dueAt) ? dueAt : long.MaxValue;
        while (_unanswered.TryPeek(out var lease, out var lateAt))
        {
            if (lease.LateAt != lateAt || lease.SentAt is null || lease.Session.IsLost)
            {
                _unanswered.Dequeue();
                continue;
            }

            next = lateAt > now ? Math.Min(next, lateAt) : throw new TimeoutException("no response to a lease renewal");
            break;
        }

        return next == long.MaxValue ? Timeout.InfiniteTimeSpan : Durations.TimerDue(time.GetElapsedTime(now, next));
    }

    private long After(long timestamp, TimeSpan span) =>
        timestamp + (long)(span.TotalSeconds * time.TimestampFrequency);

    /// <summary>The time is taken before the renewal is written, so that the server's clock never starts earlier.</summary>
    private void Send(KeptLease lease, long now, bool isInTime)
    {
        var third = lease.Session.TimeToLive / RenewalsPerTimeToLive;
        if (isInTime)
        {
            _batchUntil = Math.Max(_batchUntil, After(now, third / BatchShare));
        }

        lease.SentAt = now;
        lease.DueAt = After(now, third);
        lease.LateAt = After(now, third < answerMax ? third : answerMax);
        _due.Enqueue(lease, lease.DueAt);
        _unanswered.Enqueue(lease, lease.LateAt);
    }
}
