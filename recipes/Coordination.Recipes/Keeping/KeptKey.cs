using System.Collections.Concurrent;
using System.Diagnostics;

namespace Coordination.Recipes;

/// <summary>
/// Keeps a key with a lease in the store until it is disposed. One loop writes the key when the owner sets another value. If the lease is
/// lost, for example by a long pause of the process, a network partition or a revocation, the loop writes the key again with a new lease.
/// When another owner writes the key with its own lease, the key belongs to that owner: this object stops writing and cancels
/// <see cref="ReplacedToken"/>. Thread-safe.
/// </summary>
internal sealed class KeptKey(CoordinationNamespace store, Key key, TimeSpan timeToLive) : IAsyncDisposable
{
    private static readonly TimeSpan RefusedDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly RegisteredKey _key = new(store, key, timeToLive);
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _replaced = new();
    private readonly SemaphoreSlim _changed = new(0);

    /// <summary>The leases of all sessions of this owner. Guarded by the lock.</summary>
    private readonly HashSet<LeaseId> _leases = [];

    /// <summary>
    /// Lost sessions whose leases can still have the key. Disposing one revokes its lease, so that waits until the key has a new lease.
    /// </summary>
    private readonly ConcurrentQueue<LeaseSession> _lostSessions = new();
    private List<TaskCompletionSource> _waiting = [];
    private Value? _value;

    /// <summary>Set before <see cref="ReplacedToken"/> is cancelled, which can wait for the scheduler of a grain.</summary>
    private volatile bool _isReplaced;

    /// <summary>1 if the key must be written although its value and lease are unchanged.</summary>
    private int _isMissing;

    /// <summary>The time before the last write that has succeeded.</summary>
    private long _writtenTime = Stopwatch.GetTimestamp();

    /// <summary>The lowest revision that this owner has written. A successor's key has a higher revision.</summary>
    private long _firstRevision;

    // Used only by the loop once it runs: the key's session and last known revision, the owner's last write, and an edit to keep.
    private LeaseSession? _session;
    private long _revision;
    private (LeaseId Lease, Value? Value) _stored;
    private Func<Value, Value>? _edit;
    private Task _loop = Task.CompletedTask;
    private Task _watch = Task.CompletedTask;
    private bool _isOver;

    /// <summary>Gets or sets what the timelines show for the disposal; null for a normal end.</summary>
    public RevocationReason? Reason { get; set; }

    /// <summary>Gets a token that is cancelled when another owner has written the key.</summary>
    public CancellationToken ReplacedToken => _replaced.Token;

    /// <summary>Gets a function that decides whether a deleted key is written again immediately, and not with its next change.</summary>
    public Func<bool>? IsRequired { get; init; }

    /// <summary>
    /// Gets a function that compares the owner's last value with the key that another client has edited. It returns what to change in later
    /// values while the key exists, or null to overwrite the edit.
    /// </summary>
    public Func<Value, KeyValue, Func<Value, Value>?>? FindEdit { get; init; }

    /// <summary>Writes the key, replacing an existing one, and starts to keep it.</summary>
    public async Task StartAsync(Value first, CancellationToken cancellationToken)
    {
        _value = first;
        _session = await OpenSessionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            _firstRevision = _revision = await _key.TakeOverAsync(first, _session.Id, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await _session.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        _stored = (_session.Id, first);
        _watch = AwaitReplacementAsync(_revision);
        _loop = RunAsync(_session, first);
        store.Scope.Add(this);
    }

    /// <summary>Sets the value, null to delete the key, without waiting for the write. Has no effect after the end.</summary>
    public void Set(Value? value)
    {
        lock (_lock)
        {
            _value = value;
        }

        _changed.Release();
    }

    /// <summary>Sets the value, null to delete the key, and waits until it is in the store.</summary>
    /// <exception cref="ObjectDisposedException">This object or the client was disposed.</exception>
    public async Task WriteAsync(Value? value, CancellationToken cancellationToken)
    {
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isOver, this);
            _value = value;
            _waiting.Add(written);
        }

        _changed.Release();
        await written.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the key, immediately or when a server responds again.</summary>
    public async ValueTask DisposeAsync()
    {
        store.Scope.Remove(this);
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_loop, _watch).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DisposeLostSessionsAsync().ConfigureAwait(false);
        if (_session is not null)
        {
            _session.Reason = Reason;
            await _session.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static void FailWaiting(List<TaskCompletionSource> waiting) =>
        waiting.ForEach(waiter => waiter.TrySetException(new ObjectDisposedException(nameof(KeptKey))));

    /// <summary>Watches the key, to detect another owner immediately and not only at the next write.</summary>
    private async Task AwaitReplacementAsync(long writtenAt)
    {
        try
        {
            // Other refusals, such as that of a rate limit, end by themselves.
            while (!await new Backoff(RefusedDelay, TimeProvider.System).RetryAsync(
                async token => await IsReplacedAsync(await _key.ObserveAsync(writtenAt, OnKeyChanged, token).ConfigureAwait(false), token)
                    .ConfigureAwait(false),
                failure => failure is CoordinationException refusal && !store.Watches.IsAccessLost(refusal),
                _stop.Token).ConfigureAwait(false))
            {
                WriteAgain();
            }

            CancelReplacedToken();
        }
        catch (CoordinationException)
        {
            // The user may write the key but not read it. The next write notices it, too.
        }
    }

    /// <summary>Returns whether the watch can end.</summary>
    private bool OnKeyChanged(KeyState present)
    {
        if (!present.Exists && IsRequired?.Invoke() == true)
        {
            WriteAgain();
        }

        return IsForeign(present);
    }

    private void WriteAgain()
    {
        Volatile.Write(ref _isMissing, 1);
        _changed.Release();
    }

    private void CancelReplacedToken()
    {
        _isReplaced = true;
        store.Scope.Cancel(_replaced);
    }

    /// <summary>Returns whether the key has a new owner. A predecessor's key that a restore has brought back counts as ours.</summary>
    private async Task<bool> IsReplacedAsync(KeyState present, CancellationToken cancellationToken)
    {
        if (!IsForeign(present))
        {
            return false;
        }

        var now = await Retry.UntilAnsweredAsync(token => store.KeyValues.IdentifyAsync(key, token), cancellationToken)
            .ConfigureAwait(false);
        if (present.Revision > Volatile.Read(ref _firstRevision)
            && !RevisionLeap.IsLeap(now.Revision - present.Revision, Stopwatch.GetElapsedTime(Volatile.Read(ref _writtenTime))))
        {
            return true;
        }

        lock (_lock)
        {
            _leases.Add(present.Lease);
        }

        return false;
    }

    private bool IsForeign(KeyState present)
    {
        lock (_lock)
        {
            return present.Lease != LeaseId.None && !_leases.Contains(present.Lease);
        }
    }

    private async Task<LeaseSession> OpenSessionAsync(CancellationToken cancellationToken)
    {
        var session = await store.Leases.OpenSessionAsync(timeToLive, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _leases.Add(session.Id);
        }

        return session;
    }

    /// <summary>Returns the value to write, and removes the callers that wait for it.</summary>
    private (Value? Value, List<TaskCompletionSource> Waiting) TakeChange()
    {
        lock (_lock)
        {
            (var waiting, _waiting) = (_waiting, []);
            return (_value, waiting);
        }
    }

    private async Task RunAsync(LeaseSession session, Value? first)
    {
        try
        {
            await KeepAsync(session, (session.Id, first)).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _isOver = true;
            }

            FailWaiting(TakeChange().Waiting);
        }
    }

    private async Task KeepAsync(LeaseSession session, (LeaseId Lease, Value? Value) written)
    {
        while (true)
        {
            var lost = _isReplaced ? CancellationToken.None : session.LostToken;
            using (var wake = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, lost))
            {
                await _changed.WaitAsync(wake.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            _stop.Token.ThrowIfCancellationRequested();
            var (value, waiting) = TakeChange();
            written = Interlocked.Exchange(ref _isMissing, 0) == 0 ? written : default;
            try
            {
                // The previous write may already have written this value.
                if (!_isReplaced && (written != (session.Id, value) || session.IsLost))
                {
                    while (!await TryWriteAsync(session, value).ConfigureAwait(false))
                    {
                        var next = await Retry.UntilAnsweredAsync(OpenSessionAsync, _stop.Token).ConfigureAwait(false);
                        _lostSessions.Enqueue(session);
                        _session = session = next;
                    }

                    written = (session.Id, value);
                }

                waiting.ForEach(waiter => waiter.TrySetResult());
                await DisposeLostSessionsAsync().ConfigureAwait(false);
            }
            catch (CoordinationException refusal)
            {
                // The store is full, or the user has no permission. A later attempt may succeed.
                waiting.ForEach(waiter => waiter.TrySetException(refusal));
                await Task.Delay(Backoff.Spread(RefusedDelay), _stop.Token).ConfigureAwait(false);
                _changed.Release();
            }
            catch
            {
                FailWaiting(waiting);
                throw;
            }
        }
    }

    private async Task DisposeLostSessionsAsync()
    {
        while (_lostSessions.TryDequeue(out var lost))
        {
            await lost.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Writes the value with the lease of a session. Returns false if the session is lost.</summary>
    private async Task<bool> TryWriteAsync(LeaseSession session, Value? value)
    {
        session.HasChangingKeys = true;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, session.LostToken);
        try
        {
            while (!await TryReplaceAsync(session.Id, value, limit.Token).ConfigureAwait(false))
            {
                // The key had changed. The next attempt uses its current revision.
            }

            return true;
        }
        catch (Exception failure) when (failure is LeaseNotFoundException or OperationCanceledException)
        {
            _stop.Token.ThrowIfCancellationRequested();
            return false;
        }
    }

    /// <summary>Writes the key if it still has the last known revision. Otherwise stores the new revision and returns false.</summary>
    private async Task<bool> TryReplaceAsync(LeaseId lease, Value? value, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        var edited = value is { } own && _edit is not null ? _edit(own) : value;
        var (isWritten, present) = await Retry.UntilAnsweredAsync(
            token => _key.WriteAsync(edited, lease, _revision, token), cancellationToken).ConfigureAwait(false);
        if (await IsReplacedAsync(present, cancellationToken).ConfigureAwait(false))
        {
            CancelReplacedToken();
            return true;
        }

        if (value is null && present.Exists && present.Lease == LeaseId.None)
        {
            // The key was written by hand, without a lease, and is not deleted. A value would replace it, since it never expires.
            return true;
        }

        _edit = !present.Exists ? null : isWritten ? _edit : await ReadEditAsync(edited, cancellationToken).ConfigureAwait(false);
        _stored = isWritten ? (lease, value) : _stored;
        _revision = present.Revision;
        Volatile.Write(ref _writtenTime, isWritten ? began : _writtenTime);
        Volatile.Write(ref _firstRevision, isWritten && present.Exists ? Math.Min(_firstRevision, _revision) : _firstRevision);
        return isWritten;
    }

    private async Task<Func<Value, Value>?> ReadEditAsync(Value? attempted, CancellationToken cancellationToken)
    {
        if (FindEdit is null || _stored.Value is not { } own)
        {
            return null;
        }

        // The key can also be an attempt whose response was lost, or a predecessor's that a restore has brought back.
        var read = await Retry.UntilAnsweredAsync(token => store.KeyValues.GetAsync(key, cancellationToken: token), cancellationToken)
            .ConfigureAwait(false);
        return read.KeyValue is not { } present ? null
            : present.Value == attempted ? _edit
            : present.Lease == _stored.Lease ? FindEdit(own, present)
            : null;
    }
}
