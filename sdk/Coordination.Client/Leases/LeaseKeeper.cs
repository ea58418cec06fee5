using System.Collections.Concurrent;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Renews the leases of all sessions of a client over one stream, each after a third of its time to live. That is the lock stream while it
/// is open, and otherwise etcd's keep-alive stream. When the stream breaks or a renewal gets no response in time, it opens a stream to
/// another endpoint. One loop renews all leases; it starts with the first session. Sessions are added and removed from any thread.
/// </summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    private const int SeparateStreamsMax = 32;

    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>A server that refused will most likely refuse again, and checking a password is expensive for it.</summary>
    private static readonly TimeSpan RefusedDelay = TimeSpan.FromSeconds(1);

    private readonly EndpointPool _endpoints;
    private readonly ZoneLocator? _zones;
    private readonly LockStream _locks;
    private readonly Authenticator _authenticator;
    private readonly TimeSpan _attemptTimeout;
    private readonly RenewalSchedule _schedule;
    private readonly ConcurrentDictionary<LeaseId, KeptLease> _leases = new();

    /// <summary>New leases that are not in the schedule yet. Changed together with the dictionary, under the lock.</summary>
    private readonly Queue<KeptLease> _arrivals = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _changed = new(0);
    private readonly Lock _lock = new();
    private Task _loop = Task.CompletedTask;
    private ThreadPoolWatchdog? _watchdog;
    private bool _isStopped;

    /// <summary>Whether a renewal has timed out, so that each further stream gets a new connection. Only the loop uses the field.</summary>
    private bool _hasTimedOut;

    public LeaseKeeper(
        EndpointPool endpoints, Authenticator authenticator, ZoneLocator? zones, LockStream locks, CoordinationClientOptions options,
        Telemetry telemetry)
    {
        Telemetry = telemetry;
        Crashes = new CrashRecovery(options.SessionDirectory, telemetry.Logger);
        Stopping = _stop.Token;
        _endpoints = endpoints;
        _zones = zones;
        _locks = locks;
        _authenticator = authenticator;
        Time = SuspendAwareTime.For(options.TimeProvider);
        _attemptTimeout = options.AttemptTimeout;
        _schedule = new RenewalSchedule(Time, options.AttemptTimeout);
        Standby = options.CallInvokers is null && Time is SuspendAwareTime
            ? new StandbyKeeper(endpoints.All, new BlockingGateway(options, authenticator, endpoints.Pin), Time, AcceptFromStandby)
            : null;
    }

    /// <summary>Gets the clock of the leases, which includes the time for which the machine was suspended.</summary>
    public TimeProvider Time { get; }

    public Telemetry Telemetry { get; }

    public CrashRecovery Crashes { get; }

    /// <summary>Gets the substitute for a blocked thread pool; null for calls through grains, and with a test's clock.</summary>
    public StandbyKeeper? Standby { get; }

    /// <summary>Gets a token that is cancelled when the client is disposed.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Gets the addresses of the servers.</summary>
    public IEnumerable<Uri> Addresses => _endpoints.All.Select(static endpoint => endpoint.Address);

    private bool CanHedge => _endpoints.All.Count >= HedgedRenewal.MinEndpoints;

    public void Add(LeaseSession session, Etcd.ResponseHeader? grant)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isStopped, typeof(CoordinationClient));
            _watchdog ??= new ThreadPoolWatchdog(
                ThreadPoolWatchdog.ClientTolerance, Telemetry.Logger, Time is SuspendAwareTime ? OnPoolDelayed : null);
            var lease = new KeptLease(session, _schedule.FirstDue(session.TimeToLive));
            lease.UpdateStore(grant);
            _leases[session.Id] = lease;
            _arrivals.Enqueue(lease);
            if (_loop.IsCompleted)
            {
                _loop = Task.Run(() => RunAsync(_stop.Token));
            }
        }

        _changed.Release();
    }

    public void Remove(LeaseSession session)
    {
        _leases.TryRemove(session.Id, out _);
        Crashes.Remove(session.Id);
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isStopped)
            {
                return;
            }

            _isStopped = true;
        }

        // From here on no new loop starts.
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        foreach (var lease in _leases.Values)
        {
            lease.Session.End(LeaseLossCause.Disposed);
        }

        Crashes.Close();
        _watchdog?.Dispose();
        _stop.Dispose();
        _changed.Dispose();
    }

    /// <summary>Extends a session. Returns the reason if it must end instead.</summary>
    private static LeaseLossCause? Extend(KeptLease lease, long sentAt, Etcd.LeaseKeepAliveResponse response)
    {
        if (response.TTL <= 0 || (lease.UpdateStore(response.Header) && lease.Session.HasChangingKeys))
        {
            return response.TTL <= 0 ? LeaseLossCause.GoneAtServer : LeaseLossCause.StoreRestored;
        }

        lease.Session.Renewed(sentAt, TimeSpan.FromSeconds(response.TTL));
        return null;
    }

    private void OnPoolDelayed(TimeSpan delay)
    {
        var leases = _leases.Select(static lease => lease.Value);
        ExpiryThread.StartFor(leases.Select(static lease => lease.Session));
        if (delay >= ThreadPoolWatchdog.ClientTolerance)
        {
            Standby?.StartRound(leases);
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        Endpoint? responsive = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            if (_leases.IsEmpty)
            {
                await _changed.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            await (_zones?.WaitAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            var shared = _locks.Renewals;
            var endpoint = shared?.Endpoint ?? _endpoints.Choose(responsive);
            var delay = ReconnectDelay;
            CallHeaders? headers = null;
            try
            {
                headers = await GetHeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
                await KeepAsync(endpoint, shared, headers, cancellationToken).ConfigureAwait(false);
                responsive = null;
                continue;
            }
            catch (RpcException error) when (
                headers is not null && CallFailure.IsTokenRejected(error.Status) && _authenticator.Forget(headers))
            {
                // The next stream uses a new token.
            }
            catch (RpcException error) when (headers is not null && error.StatusCode == StatusCode.PermissionDenied)
            {
                delay = await RenewSeparatelyAsync(endpoint, headers, cancellationToken).ConfigureAwait(false) ? delay : RefusedDelay;
                _endpoints.ReportFailure(endpoint, CallFailure.ReasonOf(error));
            }
            catch (Exception broken) when (
                !cancellationToken.IsCancellationRequested
                && (broken is TimeoutException || CallFailure.IsBrokenStream(broken)))
            {
                _hasTimedOut |= broken is TimeoutException;
                _endpoints.ReportFailure(endpoint, CallFailure.ReasonOf(broken));
                delay = broken is RpcException error && CallFailure.KindOf(error) == FailureKind.Refused ? RefusedDelay : ReconnectDelay;
                responsive = delay == RefusedDelay ? null : await HedgeAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            // After any failure, renewals avoid this lock stream.
            shared?.End();

            // The pause does not grow, because the leases expire meanwhile.
            await Task.Delay(Backoff.Spread(delay), Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>If hedging is possible, waits for a sign-in for at most half of the shortest remaining lease time.</summary>
    private async ValueTask<CallHeaders> GetHeadersAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        if (_authenticator.Current is { } known)
        {
            return known;
        }

        var remaining = _leases.Values.Where(static lease => !lease.Session.IsLost).Min(static lease => (TimeSpan?)lease.Session.Remaining);
        using var limit = CanHedge && remaining > TimeSpan.Zero ? new Deadline(remaining.Value / 2, Time, cancellationToken) : null;
        return await _authenticator.HeadersAsync(endpoint, limit?.Token ?? cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the most urgent overdue renewal to all endpoints. Returns the first one that responds.</summary>
    private async Task<Endpoint?> HedgeAsync(CancellationToken cancellationToken)
    {
        if (!CanHedge || _leases.Values.Where(KeptLease.IsOverdue).MinBy(static lease => lease.Session.Remaining) is not { } urgent)
        {
            return null;
        }

        var result = await new HedgedRenewal(_authenticator, Time)
            .SendAsync(_endpoints.All, urgent.Session.Id, _attemptTimeout, cancellationToken).ConfigureAwait(false);
        if (result is null)
        {
            return null;
        }

        _endpoints.ReportAnswer(result.Endpoint);
        if (result.Response is { } response && Extend(urgent, result.SentAt, response) is { } cause)
        {
            End(urgent.Session, cause);
        }

        return result.Endpoint;
    }

    /// <summary>Renews over one stream. Returns when renewals move to or from the lock stream, and throws if the stream breaks.</summary>
    private async Task KeepAsync(Endpoint endpoint, StreamedRenewals? shared, CallHeaders headers, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var separate = _hasTimedOut && shared is null ? endpoint.ConnectSeparately() : null;
        var leases = separate is null ? endpoint.Leases : new Etcd.Lease.LeaseClient(separate);
        using var stream = shared?.Open() ?? leases.LeaseKeepAlive(headers.LeaderRequired, cancellationToken: ended.Token);
        var answered = stream.ResponseStream.MoveNext(ended.Token);
        var changed = _changed.WaitAsync(ended.Token);
        Restart();
        try
        {
            while (shared is not null || _locks.Renewals is null || _schedule.HasUnanswered)
            {
                // An open stream outlives its token. A client that cannot sign in cannot watch its keys, so its sessions must expire.
                await GetHeadersAsync(endpoint, ended.Token).ConfigureAwait(false);
                var wait = await SendDueAsync(stream.RequestStream, ended.Token).ConfigureAwait(false);
                using var timer = CancellationTokenSource.CreateLinkedTokenSource(ended.Token);
                await Task.WhenAny(answered, changed, Task.Delay(wait, Time, timer.Token)).ConfigureAwait(false);
                await timer.CancelAsync().ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                while (answered.IsCompleted)
                {
                    if (!await answered.ConfigureAwait(false))
                    {
                        if (shared is not null)
                        {
                            return;
                        }

                        throw new RpcException(new Status(StatusCode.Unavailable, "The server ended the stream."));
                    }

                    _endpoints.ReportAnswer(endpoint);
                    Accept(stream.ResponseStream.Current);
                    answered = stream.ResponseStream.MoveNext(ended.Token);
                }

                if (changed.IsCompleted)
                {
                    changed = _changed.WaitAsync(ended.Token);
                }
            }
        }
        finally
        {
            // The remaining tasks end with the stream; their results do not matter.
            await ended.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(answered, changed)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends the renewals that are due. Returns the time until the next one, or until a response is overdue.</summary>
    private async Task<TimeSpan> SendDueAsync(IClientStreamWriter<Etcd.LeaseKeepAliveRequest> requests, CancellationToken cancellationToken)
    {
        TakeArrivals();
        while (_schedule.TryTakeDue(out var lease))
        {
            // This waits for the connection, not for the server. In a large cluster, it leaves time for a hedged renewal.
            var timeout = CanHedge ? lease.Session.TimeToLive / 4 : lease.Session.Remaining;
            await requests.WriteAsync(new Etcd.LeaseKeepAliveRequest { ID = lease.Session.Id.Value }, cancellationToken)
                .WaitAsync(Durations.TimerDue(timeout), Time, cancellationToken).ConfigureAwait(false);
        }

        return _schedule.GetWait();
    }

    /// <summary>
    /// Repeats each pending renewal on its own stream, because a denial ends the shared stream without naming the lease. Denied leases are
    /// retried later, since the permission can return. Returns whether there were any.
    /// </summary>
    private async Task<bool> RenewSeparatelyAsync(Endpoint endpoint, CallHeaders headers, CancellationToken cancellationToken)
    {
        var isFound = false;
        using var limit = new Deadline(_attemptTimeout, Time, cancellationToken);
        var options = new ParallelOptions { MaxDegreeOfParallelism = SeparateStreamsMax, CancellationToken = limit.Token };
        var renewals = Parallel.ForEachAsync(_leases.Values.Where(static lease => lease.SentAt is not null), options, RenewAsync);

        // After any other failure, the next shared stream repeats the remaining renewals.
        await renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isFound;

        async ValueTask RenewAsync(KeptLease lease, CancellationToken token)
        {
            try
            {
                using var call = LeaseClient.RenewOnce(
                    endpoint.Leases, lease.Session.Id, new(headers.LeaderRequired, cancellationToken: token));
                Accept(await call.ConfigureAwait(false));
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied)
            {
                _schedule.Postpone(lease, RefusedDelay);
                isFound = true;
            }
        }
    }

    private void TakeArrivals()
    {
        lock (_lock)
        {
            while (_arrivals.TryDequeue(out var lease))
            {
                _schedule.Add(lease);
            }
        }
    }

    private void Restart()
    {
        lock (_lock)
        {
            _arrivals.Clear();
            _schedule.Restart(_leases.Values);
        }
    }

    private void Accept(Etcd.LeaseKeepAliveResponse response)
    {
        if (!_leases.TryGetValue(new LeaseId(response.ID), out var lease) || lease.SentAt is not { } sentAt)
        {
            return;
        }

        lease.SentAt = null;
        if (Extend(lease, sentAt, response) is { } cause)
        {
            End(lease.Session, cause);
        }
    }

    private void AcceptFromStandby(KeptLease lease, long sentAt, Etcd.LeaseKeepAliveResponse response)
    {
        if (Extend(lease, sentAt, response) is { } cause)
        {
            ExpiryThread.Start(() => End(lease.Session, cause));
        }
    }

    private void End(LeaseSession session, LeaseLossCause cause)
    {
        Remove(session);
        session.End(cause);
    }
}
