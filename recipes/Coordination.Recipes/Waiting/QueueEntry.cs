using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Coordination.Recipes;

/// <summary>
/// One attempt to acquire a lock with a borrowed lease, until the lock is released. The lease is returned only if it certainly has no key,
/// and no request can create one. Otherwise it is revoked.
/// <para>
/// If two neighbours in a queue belong to one client, the write that removes the first also reads the status of the second, which then
/// needs no watch and no read. The store still decides the order, so the waiters of other processes keep their turns.
/// </para>
/// <para>Used by one caller at a time, and by the entry behind it from any thread.</para>
/// </summary>
internal sealed class QueueEntry : IAsyncDisposable
{
    /// <summary>
    /// How long a waiter expects a direct handover from a holder in the same client. After that it watches the holder's key, because an
    /// operator can delete the key. Measured with the system clock, because tests can stop the injected one.
    /// </summary>
    private static readonly TimeSpan HandoverMax = TimeSpan.FromMilliseconds(100);

    /// <summary>The entries of each client, by their leases.</summary>
    private static readonly ConditionalWeakTable<object, ConcurrentDictionary<LeaseId, QueueEntry>> Clients = [];

    private readonly ConcurrentDictionary<LeaseId, QueueEntry> _entries;
    private readonly WaiterQueue _queue;
    private readonly LeaseSession _session;

    /// <summary>Completes when the attempt to create the key has ended.</summary>
    private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the entry holds the lock or begins to leave.</summary>
    private readonly TaskCompletionSource _waited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the entry has left, with the successor that is now at the head, if that is known.</summary>
    private readonly TaskCompletionSource<(OwnedKey Successor, WaiterStatus Status)?> _left =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private OwnedKey? _waiter;
    private volatile StrongBox<OwnedKey>? _successor;

    /// <summary>Whether every request that creates the key has got its response.</summary>
    private bool _isSettled = true;

    /// <param name="store">The namespace of the lock.</param>
    /// <param name="queue">The queue of the lock.</param>
    /// <param name="session">The borrowed session. It ends with this entry.</param>
    public QueueEntry(CoordinationNamespace store, WaiterQueue queue, LeaseSession session)
    {
        _queue = queue;
        _session = session;
        _entries = Clients.GetValue(store.ClientIdentity, static _ => new());
        _entries[session.Id] = this;
    }

    /// <summary>Adds the waiter to the queue; see <see cref="WaiterQueue.TryEnterAsync"/>.</summary>
    public async Task<(OwnedKey Waiter, WaiterStatus Status)?> TryEnterAsync(
        Key key, Value value, bool canWait, CancellationToken cancellationToken)
    {
        var isRetried = false;
        _isSettled = false;
        try
        {
            var entered = await _queue.TryEnterAsync(key, value, _session.Id, canWait, () => isRetried = true, cancellationToken)
                .ConfigureAwait(false);
            _waiter = entered?.Waiter;
            _isSettled = !isRetried;
            return entered;
        }
        finally
        {
            _entered.SetResult();
        }
    }

    /// <summary>Waits for the waiter ahead. Returns the status if this one is then known to be at the head; otherwise null.</summary>
    /// <param name="status">The status when this waiter entered the queue.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<WaiterStatus?> WaitForPredecessorAsync(WaiterStatus status, CancellationToken cancellationToken) =>
        status.Predecessor is not { } predecessor ? Task.FromResult<WaiterStatus?>(null)
        : _entries.TryGetValue(predecessor.Lease, out var ahead) && ahead._queue.IsLike(_queue)
            ? FollowAsync(ahead, new OwnedKey(predecessor.Key, predecessor.CreateRevision), cancellationToken)
        : _queue.WaitForPredecessorAsync(_waiter!.Value, predecessor, status.Revision, cancellationToken);

    /// <summary>Notes that the wait is over, and the entry holds the lock.</summary>
    public void BeginHolding() => _waited.TrySetResult();

    /// <summary>Removes the waiter or holder from the queue. If no server responds, that continues in the background.</summary>
    public async ValueTask DisposeAsync()
    {
        _waited.TrySetResult();
        if (_isSettled)
        {
            await _session.ReturnAsync(_waiter is null ? null : HandOverAsync).ConfigureAwait(false);
        }
        else
        {
            await _session.DisposeAsync().ConfigureAwait(false);
        }

        _left.TrySetResult(null);

        // The lease may have its next borrower already.
        _entries.TryRemove(new(_session.Id, this));
    }

    private async Task<WaiterStatus?> FollowAsync(QueueEntry ahead, OwnedKey predecessor, CancellationToken cancellationToken)
    {
        // The predecessor may have left already. Then this is the next borrower of its lease, which can be behind this waiter.
        if (!await CompletesInTimeAsync(ahead._entered.Task, cancellationToken).ConfigureAwait(false) || ahead._waiter != predecessor)
        {
            return null;
        }

        // While the predecessor waits, so must this waiter, even if the predecessor's key is deleted: both wait for the same keys.
        ahead._successor = new(_waiter!.Value);
        await ahead._waited.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return await CompletesInTimeAsync(ahead._left.Task, cancellationToken).ConfigureAwait(false)
            && await ahead._left.Task.ConfigureAwait(false) is var (successor, status) && successor == _waiter
            ? status
            : null;
    }

    private static async Task<bool> CompletesInTimeAsync(Task task, CancellationToken cancellationToken)
    {
        await task.WaitAsync(HandoverMax, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    private async Task HandOverAsync(CancellationToken cancellationToken)
    {
        var successor = _successor?.Value;
        if (await _queue.HandOverAsync(_waiter!.Value, successor, cancellationToken).ConfigureAwait(false) is { } status)
        {
            _left.TrySetResult((successor!.Value, status));
        }
    }
}
