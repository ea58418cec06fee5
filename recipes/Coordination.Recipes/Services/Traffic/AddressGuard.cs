using System.Net;
using System.Net.Http;
using System.Net.Sockets;

namespace Coordination.Recipes;

/// <summary>
/// Runs the <see cref="SuspectAddresses"/> of one registry. A renewal causes no event, so it polls the leases of suspects. Without
/// suspects it sends no request, and a check reads one field. Thread-safe.
/// </summary>
/// <param name="readLease">Reads a lease.</param>
/// <param name="time">The clock.</param>
internal sealed class AddressGuard(
    Func<LeaseId, CancellationToken, Task<(long Seconds, long Granted, ulong Term)>> readLease, TimeProvider time)
{
    /// <summary>How long a request waits for a proof. A lease with the default TTL is renewed every 5 seconds.</summary>
    public static readonly TimeSpan ProofWait = TimeSpan.FromSeconds(7);

    /// <summary>Limits the load on the cluster when many instances crash at once. The other leases wait for their turn.</summary>
    private const int PolledMax = 64;

    private const int ConcurrentLookups = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly SuspectAddresses _suspects = new();
    private readonly ChangeSignal _changed = new();
    private Dictionary<LeaseId, LeaseReading?> _readings = [];
    private volatile bool _hasSuspects;
    private volatile bool _hasLookups;

    public bool HasSuspects => _hasSuspects;

    /// <summary>Returns the suspicion that a failed connection raises; null for any other exception.</summary>
    public static SuspicionCause? FindCause(Exception? failure) => failure switch
    {
        SuspectAddressException => null,
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => SuspicionCause.Refused,
        SocketException { SocketErrorCode: SocketError.TimedOut or SocketError.HostUnreachable } => SuspicionCause.Silent,
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => FindCause(failure.InnerException),
        OperationCanceledException when CallOutcomes.OfException(failure) == CallOutcome.Unreachable => SuspicionCause.Silent,
        _ => null,
    };

    /// <summary>Replaces the registrations of a service; see <see cref="SuspectAddresses.Update"/>.</summary>
    public void Update(string service, IEnumerable<ServiceInstance> instances, bool areNew) =>
        Change(now => _suspects.Update(service, instances, areNew, now));

    /// <summary>Records a new registration of a service that the caller does not use.</summary>
    public void Claim(ServiceInstance instance) => Change(now => _suspects.Claim(instance, now));

    /// <inheritdoc cref="SuspectAddresses.Suspect"/>
    public void Suspect(string service, HostPort address, SuspicionCause cause) =>
        Change(now => _suspects.Suspect(service, address, cause, now));

    /// <summary>
    /// Returns why a request must not be sent to an address; null if it may. If the instance can be alive and the service has no other,
    /// it waits for the proof. So neither a false claim nor a port that has opened again fails a request.
    /// </summary>
    public async Task<SuspectAddressException?> CheckAsync(string service, HostPort address, CancellationToken cancellationToken)
    {
        for (var isOpen = false; ;)
        {
            var changed = _changed.Next;
            if (FindSuspicion(service, address) is not var (cause, mayWait))
            {
                return null;
            }

            isOpen = mayWait
                && (isOpen || cause != SuspicionCause.Refused || await IsOpenAsync(address, cancellationToken).ConfigureAwait(false));
            if (!isOpen)
            {
                return new SuspectAddressException(service, address, cause);
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
            {
                throw new SuspectWaitException(new SuspectAddressException(service, address, cause), cancellationToken);
            }
        }
    }

    /// <summary>Looks for proofs, and resolves the host names of new registrations, until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(FindProofsAsync(cancellationToken), ResolveHostsAsync(cancellationToken));

    /// <summary>Reads the leases of the suspects once, and ends the suspicions that are over. One caller.</summary>
    public async Task PollAsync()
    {
        var leases = GetLeases();
        var next = await Task.WhenAll(leases.Select(one => PollAsync(one, _readings.GetValueOrDefault(one)))).ConfigureAwait(false);
        _readings = leases.Zip(next).ToDictionary();
        Change(_suspects.Expire);
    }

    private async Task FindProofsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _changed.WaitUntilAsync(() => _hasSuspects, cancellationToken).ConfigureAwait(false);
            await PollAsync().ConfigureAwait(false);
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ResolveHostsAsync(CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentLookups, CancellationToken = cancellationToken };
        while (true)
        {
            await _changed.WaitUntilAsync(() => _hasLookups, cancellationToken).ConfigureAwait(false);
            List<AddressClaim> claims = [];
            Change(_ => claims = _suspects.TakeLookups());
            await Parallel.ForEachAsync(claims.GroupBy(static claim => claim.Address.Host), options, ResolveAsync).ConfigureAwait(false);
        }
    }

    private async ValueTask ResolveAsync(IGrouping<string, AddressClaim> claims, CancellationToken cancellationToken)
    {
        try
        {
            var hosts = await Dns.GetHostAddressesAsync(claims.Key, cancellationToken).WaitAsync(PollTimeout, time, cancellationToken)
                .ConfigureAwait(false);
            Change(now => claims.ToList().ForEach(claim => _suspects.Resolve(claim, hosts, now)));
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException or TimeoutException)
        {
            // The name is then only compared as text.
        }
    }

    private (SuspicionCause Cause, bool MayWait)? FindSuspicion(string service, HostPort address)
    {
        lock (_lock)
        {
            return _suspects.Find(service, address) is { } cause
                ? (cause, !_suspects.HasAlternative(service) && time.GetMonotonic() - _suspects.GetStart(service, address) < ProofWait)
                : null;
        }
    }

    /// <summary>Returns whether any process listens at an address. It sends no data.</summary>
    private async Task<bool> IsOpenAsync(HostPort address, CancellationToken cancellationToken)
    {
        try
        {
            using var limit = new ConnectLimit(PollTimeout, time, cancellationToken);
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(address.Host, address.Port, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    private LeaseId[] GetLeases()
    {
        lock (_lock)
        {
            return [.. _suspects.Leases.Take(PolledMax)];
        }
    }

    /// <summary>Returns the reading with which the next one is compared.</summary>
    private async Task<LeaseReading?> PollAsync(LeaseId lease, LeaseReading? earlier)
    {
        using var limit = new CancellationTokenSource(PollTimeout, time);
        try
        {
            var sentAt = time.GetMonotonic();
            var (seconds, granted, term) = await readLease(lease, limit.Token).ConfigureAwait(false);
            var reading = new LeaseReading(sentAt, seconds, term);
            if (earlier is { } before && (reading.ShowsRenewalSince(before) || reading.IsSteadySince(before, granted)))
            {
                Change(now => _suspects.Confirm(lease, before.SentAt, now));
                return reading;
            }

            return (earlier?.Seconds, earlier?.Term) == (seconds, term) ? earlier : reading;
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The time of leases stops during an outage, so earlier readings prove nothing.
            return null;
        }
    }

    private void Change(Action<TimeSpan> change)
    {
        lock (_lock)
        {
            change(time.GetMonotonic());
            (_hasSuspects, _hasLookups) = (!_suspects.IsEmpty, _suspects.HasLookups);
        }

        _changed.Raise();
    }
}
