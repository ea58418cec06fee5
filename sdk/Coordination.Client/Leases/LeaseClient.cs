using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Grants, renews and revokes leases. Keys that are attached to a lease are deleted with it. Leases belong to the whole cluster; a
/// namespace only filters the keys that are shown. Thread-safe.
/// </summary>
public sealed class LeaseClient
{
    /// <summary>A retry is harmless: if the first attempt has revoked the lease, the next one does not find it.</summary>
    private static readonly Rpc RepeatableRevoke = Rpc.Revoke with { Class = OperationClass.Repeatable };

    private readonly UnaryCaller _caller;
    private readonly LeaseKeeper _keeper;
    private readonly KeyPrefix _prefix;
    private readonly ClientScope _scope;

    internal LeaseClient(UnaryCaller caller, LeaseKeeper keeper, SpareLeases spares, KeyPrefix prefix, ClientScope scope)
    {
        Spares = spares;
        _caller = caller;
        _keeper = keeper;
        _prefix = prefix;
        _scope = scope;
    }

    /// <summary>
    /// Occurs before a client of this process requests the lease of a session, with the client's servers and the result. Only the virtual
    /// time of <c>Coordination.Testing</c> subscribes.
    /// </summary>
    internal static event Action<IEnumerable<Uri>, Task<LeaseSession>>? SessionOpening;

    /// <summary>Gets the spare leases of the client.</summary>
    internal SpareLeases Spares { get; }

    /// <summary>Grants a lease without renewing it; see <see cref="OpenSessionAsync"/> for one that the client renews.</summary>
    /// <param name="timeToLive">
    /// The time after which the lease expires without renewal, up to 9,000,000,000 seconds. Rounded up to whole seconds; servers raise it
    /// to their minimum.
    /// </param>
    /// <param name="id">The id of the lease; <see cref="LeaseId.None"/> lets the server choose.</param>
    /// <param name="cancellationToken">Cancels the call; the lease may still be granted.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is not above zero, or too long. Nothing was granted.</exception>
    /// <exception cref="RequestRefusedException">A lease with that id exists, or the store is full.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; if the lease was granted, it expires without renewal.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public async Task<LeaseGrant> GrantAsync(TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default)
    {
        var (grant, _, _) = await GrantAsync(Rpc.Grant, timeToLive, () => id, forSession: false, cancellationToken).ConfigureAwait(false);
        return grant;
    }

    /// <summary>
    /// Renews a lease once. Use it for leases that several processes renew in turn; see <see cref="OpenSessionAsync"/> for one that this
    /// process renews.
    /// </summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the call; the lease may still be renewed.</param>
    /// <returns>The time after which the lease expires without another renewal.</returns>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="UnavailableException">No server responded in time; the lease may still have been renewed.</exception>
    public async Task<TimeSpan> RenewAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        var response = await _caller.CallAsync(
            Rpc.Renew, (endpoint, call) => RenewOnce(endpoint.Leases, id, call), cancellationToken).ConfigureAwait(false);
        return response.TTL > 0
            ? TimeSpan.FromSeconds(response.TTL)
            : throw new LeaseNotFoundException($"The lease {id} does not exist.", cause: null);
    }

    /// <summary>Revokes a lease and deletes the keys that are attached to it.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the call; the lease may still be revoked.</param>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; the lease may or may not be revoked.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public Task RevokeAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        RevokeAsync(Rpc.Revoke, id, reason: null, cancellationToken);

    /// <summary>Returns the state of a lease, or null when it does not exist.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<LeaseStatus?> FindAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        var request = new Etcd.LeaseTimeToLiveRequest { ID = id.Value, Keys = true };
        Etcd.LeaseTimeToLiveResponse response;
        try
        {
            response = await _caller.CallAsync(
                Rpc.TimeToLive, (endpoint, call) => endpoint.Leases.LeaseTimeToLiveAsync(request, call), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // Followers of some etcd releases respond with an error.
            return null;
        }

        return response.TTL < 0
            ? null
            : new LeaseStatus(
                id,
                TimeSpan.FromSeconds(response.GrantedTTL),
                TimeSpan.FromSeconds(response.TTL),
                [.. response.Keys.Where(_prefix.Matches).Select(_prefix.Remove)]);
    }

    /// <summary>Lists all leases of the cluster.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<LeaseId>> ListAsync(CancellationToken cancellationToken = default)
    {
        var request = new Etcd.LeaseLeasesRequest();
        var response = await _caller.CallAsync(
            Rpc.ListLeases, (endpoint, call) => endpoint.Leases.LeaseLeasesAsync(request, call), cancellationToken)
            .ConfigureAwait(false);
        return [.. response.Leases.Select(lease => new LeaseId(lease.ID))];
    }

    /// <summary>Grants a lease and renews it until the session is disposed or lost.</summary>
    /// <param name="timeToLive">
    /// The time after which the lease expires without renewal, for example after a crash of this process, up to 9,000,000,000 seconds.
    /// Rounded up to whole seconds; servers raise it to their minimum, 2 seconds by default.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; a lease that is still granted is revoked in the background.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is not above zero, or too long. Nothing was granted.</exception>
    /// <exception cref="RequestRefusedException">The store is full.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<LeaseSession> OpenSessionAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        OpenObservedAsync(timeToLive, _scope, cancellationToken);

    /// <summary>Opens a session whose lease can be used again after <see cref="LeaseSession.ReturnAsync"/>.</summary>
    /// <param name="timeToLive">The time to live of the lease.</param>
    /// <param name="user">The hash code of the lock.</param>
    /// <param name="needsNewLease">True to grant a lease even if there is a spare one, which the servers may have lost.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    internal async ValueTask<LeaseSession> BorrowSessionAsync(
        TimeSpan timeToLive, int user, bool needsNewLease, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _scope.ThrowIfEnded();
        var lender = (needsNewLease ? null : Spares.TryTake(timeToLive, user))
            ?? await OpenObservedAsync(timeToLive, ClientScope.Process, cancellationToken).ConfigureAwait(false);
        lender.LastUser = user;
        var session = new LeaseSession(lender, _scope);
        _scope.Add(session);
        return session;
    }

    /// <summary>Revokes a lease, and tries the next endpoint if a response is lost or late.</summary>
    internal Task<Etcd.LeaseRevokeResponse> RevokeRepeatablyAsync(
        LeaseId id, RevocationReason? reason, CancellationToken cancellationToken) =>
        RevokeAsync(RepeatableRevoke, id, reason, cancellationToken);

    /// <summary>Returns how the timeline describes the end of a hold; null if it knows no abnormal one.</summary>
    /// <param name="key">The key of the holder.</param>
    /// <param name="token">Its fencing token.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="CoordinationException">The server has no timelines, or does not respond.</exception>
    internal async Task<string?> FindAbnormalEndAsync(Key key, long token, CancellationToken cancellationToken)
    {
        var full = _prefix.Add(key).ToStringUtf8();
        var request = new Protocol.V1.GetTimelineRequest { Name = full[..Math.Max(0, full.LastIndexOf('/'))], FencingToken = token };
        var response = await _caller.CallAsync(
            Rpc.GetTimeline, (endpoint, call) => new Protocol.V1.Timelines.TimelinesClient(endpoint.Calls).GetTimelineAsync(request, call),
            cancellationToken).ConfigureAwait(false);
        return response.Entries.FirstOrDefault(static entry => entry.Reason is "expired" or "crashed" or "removed")?.Description;
    }

    private Task<Etcd.LeaseRevokeResponse> RevokeAsync(Rpc rpc, LeaseId id, RevocationReason? reason, CancellationToken cancellationToken)
    {
        var request = new Etcd.LeaseRevokeRequest { ID = id.Value, Reason = reason?.Name ?? "", Detail = reason?.Detail ?? "" };
        return _caller.CallAsync(rpc, (endpoint, call) => endpoint.Leases.LeaseRevokeAsync(request, call), cancellationToken);
    }

    private Task<LeaseSession> OpenObservedAsync(TimeSpan timeToLive, ClientScope scope, CancellationToken cancellationToken)
    {
        if (SessionOpening is not { } subscribers)
        {
            return OpenAsync(timeToLive, scope, cancellationToken);
        }

        var started = new TaskCompletionSource<Task<LeaseSession>>();
        var session = started.Task.Unwrap();
        subscribers(_keeper.Addresses, session);
        started.SetResult(OpenAsync(timeToLive, scope, cancellationToken));
        return session;
    }

    private async Task<LeaseSession> OpenAsync(TimeSpan timeToLive, ClientScope scope, CancellationToken cancellationToken)
    {
        scope.ThrowIfEnded();
        await _keeper.Crashes.StartAsync(this, _keeper.Stopping).WaitAsync(cancellationToken).ConfigureAwait(false);
        var (grant, sentAt, header) = await GrantToSessionAsync(timeToLive, cancellationToken).ConfigureAwait(false);
        _keeper.Crashes.Add(grant.Id);
        var lease = new KeptLease(grant.Id, grant.TimeToLive, sentAt, _keeper.Time);
        lease.UpdateStore(header?.ClusterId ?? 0, header?.Revision ?? 0, header?.RaftTerm ?? 0);
        var session = new LeaseSession(this, _keeper, scope, lease) { RequestedTimeToLive = timeToLive };
        _keeper.Add(lease);
        _keeper.Telemetry.Instruments.Sessions.Add(1);
        scope.Add(session);
        return session;
    }

    /// <summary>Grants a lease for locks, elections or registrations. A full store grants it from its reserve.</summary>
    internal async Task<LeaseGrant> GrantReservedAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        (await GrantAsync(Rpc.Grant, timeToLive, static () => default, forSession: true, cancellationToken).ConfigureAwait(false)).Grant;

    /// <summary>Grants the lease of a session. If the caller cancels, the request continues, so that its lease can be revoked.</summary>
    private async Task<(LeaseGrant Grant, long SentAt, Etcd.ResponseHeader? Header)> GrantToSessionAsync(
        TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var granting = GrantAsync(Rpc.GrantToSession, timeToLive, _keeper.Crashes.CreateId, forSession: true, CancellationToken.None);
        try
        {
            return await granting.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _ = RevokeIfGrantedAsync();
            throw;
        }

        async Task RevokeIfGrantedAsync()
        {
            await ((Task)granting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (granting.IsCompletedSuccessfully)
            {
                await LeaseRevocation.StartAsync(this, _keeper, (await granting.ConfigureAwait(false)).Grant.Id).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Presents a stream with one renewal as a unary call.</summary>
    internal static AsyncUnaryCall<Etcd.LeaseKeepAliveResponse> RenewOnce(Etcd.Lease.LeaseClient leases, LeaseId id, CallOptions call)
    {
        var stream = leases.LeaseKeepAlive(call);
        return new AsyncUnaryCall<Etcd.LeaseKeepAliveResponse>(
            ExchangeAsync(stream, new Etcd.LeaseKeepAliveRequest { ID = id.Value }, call.CancellationToken),
            stream.ResponseHeadersAsync, stream.GetStatus, stream.GetTrailers, stream.Dispose);
    }

    /// <summary>Returns the remaining and the granted seconds of any lease, and the term. It needs no permission for the keys.</summary>
    internal async Task<(long Seconds, long Granted, ulong Term)> ReadRemainingAsync(LeaseId id, CancellationToken cancellationToken)
    {
        var response = await _caller.CallAsync(
            Rpc.TimeToLive, (endpoint, call) => endpoint.Leases.LeaseTimeToLiveAsync(new() { ID = id.Value }, call), cancellationToken)
            .ConfigureAwait(false);
        return (response.TTL, response.GrantedTTL, response.Header?.RaftTerm ?? 0);
    }

    /// <summary>Returns the leases that have ended, or have not been renewed since a restore. etcd and 0.3.0 report none.</summary>
    internal async Task<List<LeaseId>> FindUnconfirmedAsync(IEnumerable<LeaseId> leases, CancellationToken cancellationToken)
    {
        const int CandidatesMax = 1000;
        List<LeaseId> unconfirmed = [];
        foreach (var candidates in leases.Select(static lease => lease.Value).Chunk(CandidatesMax))
        {
            var request = new Etcd.LeaseTimeToLiveRequest { Candidates = { candidates } };
            var response = await _caller.CallAsync(
                Rpc.TimeToLive, (endpoint, call) => endpoint.Leases.LeaseTimeToLiveAsync(request, call), cancellationToken)
                .ConfigureAwait(false);
            unconfirmed.AddRange(response.Unconfirmed.Select(static id => new LeaseId(id)));
        }

        return unconfirmed;
    }

    private static async Task<Etcd.LeaseKeepAliveResponse> ExchangeAsync(
        AsyncDuplexStreamingCall<Etcd.LeaseKeepAliveRequest, Etcd.LeaseKeepAliveResponse> stream,
        Etcd.LeaseKeepAliveRequest request,
        CancellationToken cancellationToken)
    {
        await stream.RequestStream.SendAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            await stream.RequestStream.CompleteAsync().ConfigureAwait(false);
        }
        catch (Exception broken) when (CallFailure.IsBrokenStream(broken))
        {
            // The read below throws the reason.
        }

        return await stream.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false)
            ? stream.ResponseStream.Current
            : throw new RpcException(new Status(StatusCode.Unavailable, "The server ended the stream without an answer."));
    }

    private async Task<(LeaseGrant Grant, long SentAt, Etcd.ResponseHeader? Header)> GrantAsync(
        Rpc rpc, TimeSpan timeToLive, Func<LeaseId> createId, bool forSession, CancellationToken cancellationToken)
    {
        Durations.ThrowIfNoTimeToLive(timeToLive, nameof(timeToLive));
        var seconds = (long)Math.Ceiling(timeToLive.TotalSeconds);
        var sentAt = 0L;
        var response = await _caller.CallAsync(
            rpc,
            (endpoint, call) =>
            {
                // Each attempt grants another lease, so only the last attempt counts.
                sentAt = _keeper.Time.GetTimestamp();
                var request = new Etcd.LeaseGrantRequest { TTL = seconds, ID = createId().Value, ForSession = forSession };
                return endpoint.Leases.LeaseGrantAsync(request, call);
            },
            cancellationToken).ConfigureAwait(false);
        return (new LeaseGrant(new LeaseId(response.ID), TimeSpan.FromSeconds(response.TTL)), sentAt, response.Header);
    }
}
