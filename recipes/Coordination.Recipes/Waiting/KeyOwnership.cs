using System.Diagnostics.CodeAnalysis;

namespace Coordination.Recipes;

/// <summary>The right that a key gives to its holder. It is lost with the session, and when the key is removed. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The sources have no timer and no handle, and their tokens outlive the ownership.")]
internal sealed class KeyOwnership : IDropListener
{
    private readonly CancellationTokenSource _watching = new();
    private readonly CoordinationNamespace _store;
    private readonly LeaseSession _session;
    private readonly QueueEntry? _entry;
    private readonly CancellationTokenRegistration _sessionLoss;

    /// <summary>Null if the session ends with the ownership, so that its token can be used.</summary>
    private readonly CancellationTokenSource? _lost;
    private volatile bool _isRemoved;
    private int _isLogged;

    /// <summary>Begins to watch the key.</summary>
    /// <param name="store">The namespace of the key.</param>
    /// <param name="session">The session of the key.</param>
    /// <param name="holder">The key.</param>
    /// <param name="endsSession">Whether the session ends when the key is removed. A caller's session can hold other locks.</param>
    /// <param name="entry">The entry of the key, if it is in a queue.</param>
    public KeyOwnership(CoordinationNamespace store, LeaseSession session, OwnedKey holder, bool endsSession, QueueEntry? entry = null)
    {
        (_store, _session, _entry, Holder) = (store, session, entry, holder);
        _lost = endsSession ? null : new CancellationTokenSource();
        _sessionLoss = session.LostToken.UnsafeRegister(static ownership => ((KeyOwnership)ownership!).OnSessionLost(), this);
        if (entry?.TryListen(this) != true)
        {
            Watch();
        }
    }

    public OwnedKey Holder { get; }

    public CancellationToken LostToken => _lost?.Token ?? _session.LostToken;

    public bool IsLost => _isRemoved || _session.IsLost;

    public TimeSpan Remaining => _session.Remaining;

    /// <inheritdoc cref="LossReasons.FindAsync"/>
    public Task<string> FindLossReasonAsync() => LossReasons.FindAsync(_store, Holder, _session);

    /// <summary>Called before the holder tries to delete the key itself. The loss of the session still counts.</summary>
    public void IgnoreRemoval() => _watching.Cancel();

    /// <summary>Called before the holder gives up the key.</summary>
    public void StopWatching()
    {
        IgnoreRemoval();

        // The callbacks of a lost session may not have run yet.
        if (!_session.IsLost)
        {
            _sessionLoss.Unregister();
        }
    }

    void IDropListener.OnDropped() => Watch();

    private void Watch() => _ = WatchAsync(_entry?.WaitForRemovalAsync(_watching.Token)
        ?? RemovalWatch.WaitAsync(_store, Holder, _session, confirm: null, _watching.Token));

    private void OnSessionLost()
    {
        IgnoreRemoval();
        if (_session.Cause != LeaseLossCause.Disposed)
        {
            LogLoss();
        }

        _lost?.Cancel();
    }

    /// <summary>Only locks and elections have a timeline. The log does not delay the notice of the loss.</summary>
    private void LogLoss()
    {
        if (_entry is not null && Interlocked.Exchange(ref _isLogged, 1) == 0)
        {
            _ = Task.Run(() => LossReasons.LogAsync(_store, Holder, _session));
        }
    }

    private async Task WatchAsync(Task<bool> removal)
    {
        if (!await removal.ConfigureAwait(false))
        {
            return;
        }

        _isRemoved = true;
        if (_lost is null && _entry is { IsUnconfirmed: true })
        {
            // A revocation would pass the lock on while the holder's work is still being stopped.
            _session.Abandon();
        }
        else if (_lost is null)
        {
            await _session.RevokeAsync(LeaseLossCause.KeyRemoved).ConfigureAwait(false);
        }
        else
        {
            _store.Scope.Cancel(_lost);
            LogLoss();
        }
    }
}
