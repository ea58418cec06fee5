using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// The leases of a <see cref="SessionMachine"/>: which are due for a renewal, which renewals are late, and which leases have ended. It
/// looks at the leases only when the earliest of these times has come. Not thread-safe.
/// </summary>
/// <param name="time">The clock of the leases.</param>
/// <param name="answerMax">The time within which a renewal must succeed. For short leases it is shorter.</param>
internal sealed class RenewalSchedule(TimeProvider time, TimeSpan answerMax)
{
    /// <summary>The number of renewals within a time to live.</summary>
    public const int RenewalsPerTimeToLive = 3;

    /// <summary>A heartbeat is late after this part (1/n) of the time to live. That leaves more than a third for the failover.</summary>
    public const int LateShare = 6;

    /// <summary>
    /// A lease is renewed early, in a batch with others, if it is due within this part (1/n) of the time between two renewals. Batches cost
    /// the client and the servers much less than single renewals.
    /// </summary>
    private const int BatchShare = 4;
    private const int PatienceDoublingsMax = 3;

    /// <summary>The pause does not grow, because the lease is expiring.</summary>
    private static readonly TimeSpan FailedPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The permission can return.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<long, KeptLease> _leases = [];
    private long _nextAt = long.MaxValue;

    public bool IsEmpty => _leases.Count == 0;

    /// <summary>Gets a value that indicates whether the current connection had missed a renewal at the last <see cref="Check"/>.</summary>
    public bool IsLate { get; private set; }

    /// <summary>
    /// Returns the multiple of the attempt timeout that a request gets after it was late on other connections. The new member has just
    /// responded, so the cluster is probably slow. Each further move would only discard the response again.
    /// </summary>
    public static int GetPatienceFactor(int lateLinks) => 1 << Math.Clamp(lateLinks - 1, 0, PatienceDoublingsMax);

    /// <summary>Returns the time until the first lease ends; null if there is none.</summary>
    public TimeSpan? FindShortestRemaining() => _leases.Values.Min(static lease => (TimeSpan?)lease.Remaining);

    public void Add(KeptLease lease)
    {
        lease.DueAt = After(lease.DueAt, GetInterval(lease));
        _leases[lease.Id.Value] = lease;
        _nextAt = Math.Min(_nextAt, lease.DueAt);
    }

    public void Remove(KeptLease lease)
    {
        _leases.Remove(lease.Id.Value);
        _nextAt = IsLate ? long.MinValue : _nextAt;
    }

    /// <summary>Ends and returns all leases.</summary>
    public List<KeptLease> EndAll(LeaseLossCause cause)
    {
        List<KeptLease> all = [.. _leases.Values];
        all.ForEach(lease => lease.End(cause));
        _leases.Clear();
        return all;
    }

    /// <summary>Called when the connection has changed. Renewals without a result are due immediately.</summary>
    /// <param name="wasLate">Whether the last one was left for being late. Those renewals then get more time.</param>
    public void Restart(bool wasLate = false)
    {
        foreach (var lease in _leases.Values.Where(static lease => lease.LateAt is not null))
        {
            lease.LateLinks += wasLate ? 1 : 0;
            (lease.DueAt, lease.SentAt, lease.LateAt) = (long.MinValue, null, null);
        }

        (_nextAt, IsLate) = (long.MinValue, false);
    }

    /// <summary>Removes the leases that have ended, and marks the renewals that are due as sent.</summary>
    /// <param name="isConnected">Whether renewals can be sent.</param>
    /// <param name="due">Receives the leases to renew.</param>
    /// <param name="ended">Receives the leases that have ended.</param>
    public void Check(bool isConnected, HashSet<long> due, List<KeptLease> ended)
    {
        var now = time.GetTimestamp();
        if (now < _nextAt)
        {
            return;
        }

        var batchEnd = _leases.Values.Where(lease => lease.SentAt is null && lease.DueAt <= now)
            .Max(lease => (long?)After(now, GetInterval(lease) / BatchShare));
        var (nextAt, isLate) = (long.MaxValue, false);
        foreach (var lease in _leases.Values)
        {
            if (lease.Remaining is var remaining && remaining == TimeSpan.Zero)
            {
                ended.Add(lease);
                _leases.Remove(lease.Id.Value);
                continue;
            }

            if (isConnected && lease.SentAt is null && lease.DueAt <= batchEnd)
            {
                due.Add(lease.Id.Value);
                Send(lease, now);
            }

            isLate |= lease.LateAt <= now;
            nextAt = Math.Min(nextAt, isConnected && lease.SentAt is null ? lease.DueAt : long.MaxValue);
            nextAt = Math.Min(nextAt, Math.Min(After(now, remaining), lease.LateAt > now ? lease.LateAt.Value : long.MaxValue));
        }

        (_nextAt, IsLate) = (nextAt, isLate);
    }

    /// <summary>Handles the result of a renewal.</summary>
    public void Receive(V1.LockEvent result)
    {
        if (!_leases.TryGetValue(result.LeaseId, out var lease) || lease.SentAt is not { } sentAt)
        {
            return;
        }

        lease.SentAt = null;
        if (result.Kind != V1.LockEvent.Types.Kind.Renewed)
        {
            // A denial is no fault of the member.
            var isDenied = result.Code == (int)StatusCode.PermissionDenied;
            lease.DueAt = After(time.GetTimestamp(), isDenied ? DeniedPause : FailedPause);
            lease.LateAt = isDenied ? null : lease.LateAt;
        }
        else if (result.Ttl <= 0 || (lease.UpdateStore(result.ClusterId, result.Revision, result.RaftTerm) && lease.HasChangingKeys))
        {
            lease.End(result.Ttl <= 0 ? LeaseLossCause.GoneAtServer : LeaseLossCause.StoreRestored);
            lease.DueAt = long.MinValue;
        }
        else
        {
            lease.Extend(sentAt, TimeSpan.FromSeconds(result.Ttl));
            (lease.LateAt, lease.LateLinks) = (null, 0);
        }

        _nextAt = IsLate ? long.MinValue : Math.Min(_nextAt, lease.DueAt);
    }

    private static TimeSpan GetInterval(KeptLease lease) => lease.TimeToLive / RenewalsPerTimeToLive;

    private long After(long timestamp, TimeSpan span) =>
        timestamp + (long)Math.Min(span.TotalSeconds * time.TimestampFrequency, long.MaxValue / 2);

    /// <summary>The time is taken before the renewal is written, so that the server's clock never starts earlier.</summary>
    private void Send(KeptLease lease, long now)
    {
        var patience = lease.TimeToLive / LateShare;
        (lease.SentAt, lease.DueAt) = (now, After(now, GetInterval(lease)));
        patience = lease.LateLinks == 0 && patience < answerMax ? patience : answerMax * GetPatienceFactor(lease.LateLinks);
        lease.LateAt ??= After(now, patience);
    }
}
