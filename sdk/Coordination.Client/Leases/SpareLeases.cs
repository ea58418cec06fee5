namespace Coordination.Client;

/// <summary>
/// A pool of leases without keys, which saves each lock a grant and a revocation. A lease is used by one lock at a time, so revoking it
/// affects only that lock. All scopes of a client share the pool; a borrowed lease belongs to the borrower's scope. Thread-safe.
/// </summary>
/// <param name="time">The clock of the leases.</param>
internal sealed class SpareLeases(TimeProvider time) : IAsyncDisposable
{
    private const int CountMax = 1024;
    private const int SearchedMax = 64;

    /// <summary>The time between two checks. A lease is revoked when it was not used between them.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(15);

    /// <summary>The wait for the revocations when the client is disposed. Leases that remain expire, and block nothing.</summary>
    private static readonly TimeSpan DisposalMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    /// <summary>The last lease is borrowed first, so those that are not needed stay at the beginning.</summary>
    private readonly List<LeaseSession> _sessions = [];

    /// <summary>The number of leases at the beginning of the list that were not used since the last check.</summary>
    private int _unused;
    private ITimer? _timer;
    private bool _isDisposed;

    /// <summary>Removes and returns a lease with a time to live; null if there is none.</summary>
    /// <param name="timeToLive">The requested time to live.</param>
    /// <param name="user">The <see cref="LeaseSession.LastUser"/> to prefer.</param>
    public LeaseSession? TryTake(TimeSpan timeToLive, int user)
    {
        LeaseSession session;
        lock (_lock)
        {
            var index = FindLocked(timeToLive, user);
            if (index < 0)
            {
                return null;
            }

            session = _sessions[index];
            _sessions.RemoveAt(index);
            _unused -= index < _unused ? 1 : 0;
        }

        // With less than half of the time left, a renewal is overdue and the lock could expire soon.
        if (session.Remaining > session.TimeToLive / 2)
        {
            return session;
        }

        _ = RevokeAsync([session]);
        return null;
    }

    /// <summary>Keeps a lease that has no keys. Returns false if the caller must revoke it.</summary>
    public bool TryAdd(LeaseSession session)
    {
        lock (_lock)
        {
            if (_isDisposed || _sessions.Count == CountMax)
            {
                return false;
            }

            _sessions.Add(session);
            _timer ??= time.CreateTimer(_ => RevokeUnused(), null, CheckInterval, Timeout.InfiniteTimeSpan);
            return true;
        }
    }

    /// <summary>Revokes the spare leases.</summary>
    public async ValueTask DisposeAsync()
    {
        LeaseSession[] all;
        lock (_lock)
        {
            _isDisposed = true;
            all = [.. _sessions];
            _sessions.Clear();
            _unused = 0;
            _timer?.Dispose();
        }

        // Use the system clock, because tests can stop the injected one.
        await RevokeAsync(all).WaitAsync(DisposalMax, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static Task RevokeAsync(IEnumerable<LeaseSession> sessions) =>
        Task.WhenAll(sessions.Select(static session => session.DisposeAsync().AsTask()));

    /// <summary>A lock with its last lease writes the same key again. Every new key stays in the index until a compaction.</summary>
    private int FindLocked(TimeSpan timeToLive, int user)
    {
        var newest = -1;
        for (var index = _sessions.Count - 1; index >= 0 && index > newest - SearchedMax; index--)
        {
            if (_sessions[index].RequestedTimeToLive != timeToLive)
            {
                continue;
            }

            if (_sessions[index].LastUser == user)
            {
                return index;
            }

            newest = Math.Max(newest, index);
        }

        return newest;
    }

    private void RevokeUnused()
    {
        List<LeaseSession> unused;
        lock (_lock)
        {
            unused = _sessions.GetRange(0, _unused);
            _sessions.RemoveRange(0, _unused);
            _unused = _sessions.Count;
            if (_unused > 0)
            {
                _timer!.Change(CheckInterval, Timeout.InfiniteTimeSpan);
            }
            else
            {
                _timer?.Dispose();
                _timer = null;
            }
        }

        _ = RevokeAsync(unused);
    }
}
