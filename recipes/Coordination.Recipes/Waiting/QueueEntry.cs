namespace Coordination.Recipes;

/// <summary>
/// One attempt to acquire a lock with a borrowed lease, until the lock is released. The lease is returned only if it certainly has no key,
/// and no request can create one. Otherwise it is revoked. Used by one caller at a time.
/// </summary>
/// <param name="store">The namespace of the lock.</param>
/// <param name="queue">The queue of the lock.</param>
/// <param name="session">The borrowed session. It ends with this entry.</param>
internal sealed class QueueEntry(CoordinationNamespace store, WaiterQueue queue, LeaseSession session) : IAsyncDisposable
{
    private OwnedKey? _waiter;

    /// <summary>Whether every request that creates the key has got its response.</summary>
    private bool _isSettled = true;

    /// <summary>Adds the waiter to the queue; see <see cref="WaiterQueue.TryEnterAsync"/>.</summary>
    public async Task<(OwnedKey Waiter, WaiterStatus Status)?> TryEnterAsync(
        Key key, Value value, bool canWait, CancellationToken cancellationToken)
    {
        var isRetried = false;
        _isSettled = false;
        var entered = await queue.TryEnterAsync(key, value, session.Id, canWait, () => isRetried = true, cancellationToken)
            .ConfigureAwait(false);
        _waiter = entered?.Waiter;
        _isSettled = !isRetried;
        return entered;
    }

    /// <summary>Removes the waiter or holder from the queue. If no server responds, that continues in the background.</summary>
    public ValueTask DisposeAsync() =>
        _isSettled ? session.ReturnAsync(_waiter is null ? null : DeleteKeyAsync) : session.DisposeAsync();

    /// <summary>The condition protects the next borrower of the lease, who can have the same key, from an attempt that is late.</summary>
    private Task DeleteKeyAsync(CancellationToken cancellationToken) =>
        store.KeyValues.When(_waiter!.Value.ExistsCondition).Then(Operation.Delete(_waiter.Value.Key))
            .CommitRepeatablyAsync(onRetry: null, cancellationToken);
}
