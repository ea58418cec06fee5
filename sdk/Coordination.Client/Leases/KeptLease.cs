namespace Coordination.Client;

/// <summary>The state of the renewals of one session. Only the keeper's loop uses its times.</summary>
internal sealed class KeptLease(LeaseSession session, long dueAt)
{
    private readonly Lock _lock = new();
    private ulong _clusterId;
    private long _revision;

    public LeaseSession Session => session;

    /// <summary>Gets or sets the time at which the next renewal is due.</summary>
    public long DueAt { get; set; } = dueAt;

    /// <summary>
    /// Gets or sets the time at which the pending renewal was sent, or null. A lease has at most one.
    /// </summary>
    public long? SentAt { get; set; }

    /// <summary>Gets or sets the time at which the response to the last renewal is overdue.</summary>
    public long LateAt { get; set; }

    /// <summary>Returns whether less than half of the TTL is left. Renewals are normally sent before that. Thread-safe.</summary>
    public static bool IsOverdue(KeptLease lease) => !lease.Session.IsLost && lease.Session.Remaining < lease.Session.TimeToLive / 2;

    /// <summary>
    /// Notes the header of a grant or renewal. Returns true if the store was restored since the last one: it has another id, or has
    /// skipped revisions. A lower revision means nothing, because members can lag. Any thread.
    /// </summary>
    public bool UpdateStore(Etcd.ResponseHeader? header)
    {
        if (header is not { Revision: > 0 })
        {
            return false;
        }

        lock (_lock)
        {
            var isRestored = _revision > 0
                && (header.ClusterId != _clusterId || RevisionLeap.IsLeap(header.Revision - _revision, session.TimeToLive));
            _clusterId = header.ClusterId;
            _revision = isRestored ? header.Revision : Math.Max(_revision, header.Revision);
            return isRestored;
        }
    }
}
