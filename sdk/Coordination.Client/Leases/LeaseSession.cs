namespace Coordination.Client;

/// <summary>
/// A lease that the client renews in the background. The session is lost before any server can let the lease expire: a renewal counts from
/// the moment it was sent, and a tenth of the time to live is held back for clocks that run at different speeds.
/// <para>
/// After a pause of the process or a suspend of the machine <see cref="IsLost"/> is correct immediately, and <see cref="LostToken"/> is
/// cancelled within a second. Two cases remain: a process can pause between the check and the action that follows it, and a virtual machine
/// does not notice when its host pauses it or restores a snapshot. Protect what must never happen twice with a condition in the store or a
/// fencing token.
/// </para>
/// <para>A lost session stays lost. Members can be called from any thread.</para>
/// </summary>
public sealed class LeaseSession : IAsyncDisposable
{
    private static readonly TimeSpan RevokeMax = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly LeaseClient _client;
    private readonly LeaseKeeper _keeper;
    private readonly ClientScope _scope;
    private readonly CancellationTokenSource _lost = new();
    private readonly ITimer? _timer;

    /// <summary>The session that renews the lease, if this one has only borrowed it; see <see cref="SpareLeases"/>.</summary>
    private readonly LeaseSession? _lender;
    private readonly CancellationTokenRegistration _lenderLoss;
    private long _renewedAt;
    private TimeSpan _validFor;
    private LeaseLossCause _cause;
    private int _isDisposed;

    /// <param name="client">The client that revokes the lease.</param>
    /// <param name="keeper">The keeper that renews it.</param>
    /// <param name="scope">The scope of the client.</param>
    /// <param name="grant">The response of the server.</param>
    /// <param name="sentAt">The time at which the request was sent, on the keeper's clock.</param>
    internal LeaseSession(LeaseClient client, LeaseKeeper keeper, ClientScope scope, LeaseGrant grant, long sentAt)
    {
        _client = client;
        _keeper = keeper;
        _scope = scope;
        Id = grant.Id;
        TimeToLive = grant.TimeToLive;
        LostToken = _lost.Token;
        _timer = keeper.Time.CreateTimer(_ => CheckExpiry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Renewed(sentAt, grant.TimeToLive);
    }

    /// <summary>Initializes a session that is the only user of a lease until it returns or revokes it.</summary>
    /// <param name="lender">The session that renews the lease.</param>
    /// <param name="scope">The scope of the borrower.</param>
    internal LeaseSession(LeaseSession lender, ClientScope scope)
    {
        _lender = lender;
        _client = lender._client;
        _keeper = lender._keeper;
        _scope = scope;
        Id = lender.Id;
        TimeToLive = lender.TimeToLive;
        LostToken = _lost.Token;
        _lenderLoss = lender.LostToken.UnsafeRegister(static session => ((LeaseSession)session!).End(LeaseLossCause.Disposed), this);
    }

    /// <summary>Gets the id of the lease.</summary>
    public LeaseId Id { get; }

    /// <summary>Gets the granted time to live.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>
    /// Gets a token that is cancelled when the session is lost or disposed. Its callbacks run on the thread pool, or on the scheduler of
    /// the Orleans grain that the client belongs to. Outside of grains, a dedicated thread takes over if the pool is delayed.
    /// </summary>
    public CancellationToken LostToken { get; }

    /// <summary>Gets a value that indicates whether the session is lost or disposed. It never becomes false again.</summary>
    public bool IsLost => Cause != LeaseLossCause.None;

    /// <summary>Gets the reason why the session ended.</summary>
    public LeaseLossCause Cause
    {
        get
        {
            lock (_lock)
            {
                return CauseLocked();
            }
        }
    }

    /// <summary>Gets the time for which the session lasts without another renewal; zero when it is lost.</summary>
    public TimeSpan Remaining
    {
        get
        {
            lock (_lock)
            {
                return CauseLocked() == LeaseLossCause.None ? _lender?.Remaining ?? RemainingLocked() : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Gets the time to live that was requested. Servers can raise it.</summary>
    internal TimeSpan RequestedTimeToLive { get; init; }

    /// <summary>
    /// Gets or sets a value that indicates whether the owner deletes or rewrites keys of this lease. If so, the session ends when the
    /// store is restored. Otherwise, renewals would keep the outdated keys from the backup alive.
    /// </summary>
    internal bool HasChangingKeys { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets a value that indicates whether the time is up, but the timer has not fired.</summary>
    internal bool IsEndOverdue
    {
        get
        {
            lock (_lock)
            {
                return _cause == LeaseLossCause.None && RemainingLocked() <= TimeSpan.Zero;
            }
        }
    }

    /// <summary>Gets a token that is cancelled when the client is disposed.</summary>
    internal CancellationToken ClientStopping => _keeper.Stopping;

    /// <summary>
    /// Stops the renewal and revokes the lease, which deletes its keys. Waits for that up to three seconds, and not at all if the session
    /// is lost. The revocation is repeated in the background until a server responds or the client is disposed.
    /// </summary>
    public ValueTask DisposeAsync() => RevokeAsync(LeaseLossCause.Disposed);

    /// <summary>Like <see cref="DisposeAsync"/>, with the cause for the log and the metrics.</summary>
    internal async ValueTask RevokeAsync(LeaseLossCause cause)
    {
        End(cause);
        if (_lender is not null)
        {
            if (TryEndLoan())
            {
                await _lender.RevokeAsync(cause).ConfigureAwait(false);
            }

            return;
        }

        _keeper.Remove(this);
        _scope.Remove(this);
        await _timer!.DisposeAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0 || Cause == LeaseLossCause.GoneAtServer || ClientStopping.IsCancellationRequested)
        {
            return;
        }

        // The servers can still have the lease of a lost session, and its keys would block locks and elections.
        var revocation = LeaseRevocation.StartAsync(_client, _keeper, Id);
        if (Cause == LeaseLossCause.Disposed)
        {
            await revocation.WaitAsync(RevokeMax, _keeper.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Ends a borrowed session, and keeps its lease for the next borrower. If the session is lost or the keys cannot be deleted, the lease
    /// is revoked instead. Waits as long as <see cref="DisposeAsync"/>.
    /// </summary>
    /// <param name="deleteKeys">
    /// Deletes all keys of the lease; null if it has none. No request that could still attach a key may be under way.
    /// </param>
    internal async ValueTask ReturnAsync(Func<CancellationToken, Task>? deleteKeys)
    {
        if (IsLost)
        {
            await DisposeAsync().ConfigureAwait(false);
        }
        else if (TryEndLoan())
        {
            await DeleteAndReturnAsync(_lender!, deleteKeys).WaitAsync(RevokeMax, _keeper.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Extends the session after a renewal.</summary>
    /// <param name="sentAt">The time at which the renewal was sent.</param>
    /// <param name="timeToLive">The time to live in the response of the server.</param>
    internal void Renewed(long sentAt, TimeSpan timeToLive)
    {
        lock (_lock)
        {
            // A session that was reported as lost stays lost, even if the server still had the lease.
            if (CauseLocked() != LeaseLossCause.None)
            {
                return;
            }

            // After a blocked thread pool, the stream's response can be older than the last renewal of the standby.
            _renewedAt = _validFor > TimeSpan.Zero ? Math.Max(_renewedAt, sentAt) : sentAt;
            _validFor = timeToLive * 0.9;
            _timer!.Change(Durations.TimerDue(RemainingLocked()), Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Ends the session. Returns false when it had already ended.</summary>
    internal bool End(LeaseLossCause cause)
    {
        lock (_lock)
        {
            if (_cause != LeaseLossCause.None)
            {
                return false;
            }

            var late = CauseLocked();
            _cause = cause = late == LeaseLossCause.None ? cause : late;
        }

        if (_lender is null)
        {
            _keeper.Telemetry.SessionEnded(Id, cause);
        }

        // On another thread: callbacks that throw or block must not stop the renewal of other leases.
        _scope.Cancel(_lost);
        return true;
    }

    /// <summary>Ends the session if its time is up.</summary>
    internal void CheckExpiry()
    {
        lock (_lock)
        {
            if (_cause != LeaseLossCause.None)
            {
                return;
            }

            // The lease was renewed in between, or outlives the longest timer.
            if (RemainingLocked() is var remaining && remaining > TimeSpan.Zero)
            {
                _timer!.Change(Durations.TimerDue(remaining), Timeout.InfiniteTimeSpan);
                return;
            }
        }

        if (End(LeaseLossCause.NotRenewedInTime))
        {
            _keeper.Remove(this);
        }
    }

    /// <summary>Ends a borrowed session. Returns true only once: that caller decides what happens to the lease.</summary>
    private bool TryEndLoan()
    {
        End(LeaseLossCause.Disposed);
        _lenderLoss.Unregister();
        _scope.Remove(this);
        return Interlocked.Exchange(ref _isDisposed, 1) == 0;
    }

    private async Task DeleteAndReturnAsync(LeaseSession lender, Func<CancellationToken, Task>? deleteKeys)
    {
        lender.HasChangingKeys = true;
        try
        {
            await (deleteKeys?.Invoke(ClientStopping) ?? Task.CompletedTask).ConfigureAwait(false);
            if (_client.Spares.TryAdd(lender))
            {
                return;
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The revocation deletes the keys, and is repeated until a server responds.
        }

        await lender.DisposeAsync().ConfigureAwait(false);
    }

    private LeaseLossCause CauseLocked() =>
        _cause != LeaseLossCause.None ? _cause
        : _lender is not null ? _lender.Cause
        : _validFor > TimeSpan.Zero && RemainingLocked() <= TimeSpan.Zero ? LeaseLossCause.NotRenewedInTime
        : LeaseLossCause.None;

    private TimeSpan RemainingLocked() => _validFor - _keeper.Time.GetElapsedTime(_renewedAt);
}
