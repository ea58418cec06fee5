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
    /// <summary>The time for which the end of a session waits for a server.</summary>
    internal static readonly TimeSpan RevokeMax = TimeSpan.FromSeconds(3);

    /// <summary>A borrower shares the lock of its lender.</summary>
    private readonly Lock _lock;
    private readonly LeaseClient _client;
    private readonly LeaseKeeper _keeper;
    private readonly ClientScope _scope;
    private readonly CancellationTokenSource _lost = new();

    /// <summary>The lease and its deadline, which a borrower shares with its lender.</summary>
    private readonly KeptLease _lease;

    /// <summary>The session that renews the lease, if this one has only borrowed it; see <see cref="SpareLeases"/>.</summary>
    private readonly LeaseSession? _lender;
    private readonly CancellationTokenRegistration _lenderLoss;
    private LeaseLossCause _cause;
    private int _isDisposed;

    /// <param name="client">The client that revokes the lease.</param>
    /// <param name="keeper">The keeper that renews it.</param>
    /// <param name="scope">The scope of the client.</param>
    /// <param name="lease">The lease.</param>
    internal LeaseSession(LeaseClient client, LeaseKeeper keeper, ClientScope scope, KeptLease lease)
    {
        _lock = new Lock();
        _client = client;
        _keeper = keeper;
        _scope = scope;
        _lease = lease;
        lease.OnEnded = OnLeaseEnded;
    }

    /// <summary>Initializes a session that is the only user of a lease until it returns or revokes it.</summary>
    /// <param name="lender">The session that renews the lease.</param>
    /// <param name="scope">The scope of the borrower.</param>
    internal LeaseSession(LeaseSession lender, ClientScope scope)
    {
        _lock = lender._lock;
        _lender = lender;
        _client = lender._client;
        _keeper = lender._keeper;
        _scope = scope;
        _lease = lender._lease;
        _lenderLoss = lender.LostToken.UnsafeRegister(static session => ((LeaseSession)session!).End(LeaseLossCause.Disposed), this);
    }

    /// <summary>Gets the id of the lease.</summary>
    public LeaseId Id => _lease.Id;

    /// <summary>Gets the granted time to live.</summary>
    public TimeSpan TimeToLive => _lease.TimeToLive;

    /// <summary>
    /// Gets a token that is cancelled when the session is lost or disposed. Its callbacks run on the thread pool, or on the scheduler of
    /// the Orleans grain that the client belongs to. Outside of grains, a dedicated thread takes over if the pool is delayed.
    /// </summary>
    public CancellationToken LostToken => _lost.Token;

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
                return _cause == LeaseLossCause.None ? _lease.Remaining : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Gets the time to live that was requested. Servers can raise it.</summary>
    internal TimeSpan RequestedTimeToLive { get; init; }

    /// <summary>Gets or sets the hash code of the lock that has last borrowed the lease.</summary>
    internal int LastUser { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the owner deletes or rewrites keys of this lease. If so, the session ends when the
    /// store is restored. Otherwise, renewals would keep the outdated keys from the backup alive.
    /// </summary>
    internal bool HasChangingKeys { get => _lease.HasChangingKeys; set => _lease.HasChangingKeys = value; }

    /// <summary>Gets or sets the reason that the revocation gives; null for a normal end.</summary>
    internal RevocationReason? Reason { get; set; }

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
                _lender.Reason = Reason;
                await _lender.RevokeAsync(cause).ConfigureAwait(false);
            }

            return;
        }

        _keeper.Remove(_lease);
        _scope.Remove(this);
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0 || Cause == LeaseLossCause.GoneAtServer || ClientStopping.IsCancellationRequested)
        {
            return;
        }

        // The servers can still have the lease of a lost session, and its keys would block locks and elections.
        var reason = Cause == LeaseLossCause.NotRenewedInTime ? RevocationReason.Expired : Reason;
        var revocation = LeaseRevocation.StartAsync(_client, _keeper, Id, reason);
        if (Cause == LeaseLossCause.Disposed)
        {
            await ((Task)revocation).WaitAsync(RevokeMax, _keeper.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (revocation.Unwrap() is { IsCompleted: false } late)
            {
                _keeper.AddLateRevocation(late);
            }
        }
    }

    /// <summary>
    /// Ends a borrowed session whose keys the caller deletes next. Returns false if it is lost or has ended. Otherwise the caller must call
    /// <see cref="ReturnAsync"/>. No request that could still attach a key may be under way.
    /// </summary>
    internal bool TryBeginReturn()
    {
        if (IsLost || !TryEndLoan())
        {
            return false;
        }

        HasChangingKeys = true;
        return true;
    }

    /// <summary>Keeps the lease of a borrowed session for the next borrower. It is revoked if its keys cannot be deleted.</summary>
    /// <param name="deleteKeys">Deletes the remaining keys of the lease; null if it has none.</param>
    /// <param name="timeout">The longest wait. The rest continues in the background.</param>
    internal async ValueTask ReturnAsync(Func<CancellationToken, Task>? deleteKeys, TimeSpan timeout) =>
        await DeleteAndReturnAsync(_lender!, deleteKeys).WaitAsync(timeout, _keeper.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Stops the renewal without a revocation, so the holder has the rest of the time to live to stop its work.</summary>
    internal void Abandon() => (_lender ?? this).OnLeaseEnded(LeaseLossCause.NotRenewedInTime);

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

        try
        {
            if (_lender is null)
            {
                _lease.End(cause);
                _keeper.Telemetry.SessionEnded(Id, cause);
            }
        }
        finally
        {
            // A logger that throws must not hide the loss.
            _scope.Cancel(_lost);
        }

        return true;
    }

    /// <summary>A disposed client keeps the record of its leases, because their holders may still run.</summary>
    private void OnLeaseEnded(LeaseLossCause cause)
    {
        if (End(cause) && cause != LeaseLossCause.Disposed)
        {
            _keeper.Remove(_lease);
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

    private LeaseLossCause CauseLocked() => _cause != LeaseLossCause.None ? _cause : _lease.Cause;
}
