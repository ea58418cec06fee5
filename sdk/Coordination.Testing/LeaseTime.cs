using Coordination.Server;

namespace Coordination.Testing;

/// <summary>Makes the leases of a test cluster, and their sessions in this process, behave as if time had passed. Thread-safe.</summary>
internal sealed class LeaseTime(CoordinationClient client) : IDisposable
{
    private readonly ProcessSessions _sessions = new(client.Endpoints);
    private readonly Lock _lock = new();

    /// <summary>The time that was skipped in the current outage.</summary>
    private double _outageSeconds;

    /// <summary>Skips time in a cluster with a leader. Returns false if the member is not the leader any more.</summary>
    public async Task<bool> TrySkipAsync(CoordinatorNode leader, TimeSpan time, CancellationToken cancellationToken)
    {
        // The order matters, because the application continues meanwhile:
        // 1. These sessions had their leases before the list was made, so a lease that is not in it has ended.
        // 2. The session of a lease in the list began to open before, so its lease is among the renewed ones.
        var sessions = _sessions.GetOwn();
        if (await leader.FindLeasesAsync().ConfigureAwait(false) is not { } ids)
        {
            return false;
        }

        HashSet<LeaseId> leases = [.. ids.Select(static id => new LeaseId(id))];
        var renewed = await _sessions.GetRenewedAsync(cancellationToken).ConfigureAwait(false);
        foreach (var session in sessions.Where(session => !leases.Contains(session.Id)))
        {
            session.End(LeaseLossCause.GoneAtServer);
        }

        LeaseId[] expired = [.. leases.Except(renewed).Where(lease => leader.ShortenLease(lease.Value, time))];
        await Task.WhenAll(expired.Select(lease => RevokeAsync(lease, cancellationToken))).ConfigureAwait(false);
        return true;
    }

    /// <summary>Skips time in a cluster without a majority: no renewal succeeds, and no lease expires.</summary>
    public void SkipOutage(TimeSpan time)
    {
        double seconds;
        lock (_lock)
        {
            seconds = _outageSeconds += time.TotalSeconds;
        }

        foreach (var session in _sessions.GetOwn().Where(session => session.Remaining.TotalSeconds <= seconds))
        {
            session.End(LeaseLossCause.NotRenewedInTime);
        }
    }

    /// <summary>Called when the cluster has a majority again, so that the remaining sessions are renewed.</summary>
    public void EndOutage()
    {
        lock (_lock)
        {
            _outageSeconds = 0;
        }
    }

    public void Dispose() => _sessions.Dispose();

    private async Task RevokeAsync(LeaseId lease, CancellationToken cancellationToken)
    {
        try
        {
            await client.Leases.RevokeAsync(lease, cancellationToken).ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // The leader was faster.
        }
    }
}
