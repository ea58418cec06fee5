namespace Coordination.Recipes;

/// <summary>
/// A reentrant lock, for methods that need the lock and call each other. A scope belongs to an asynchronous flow: everything that the work
/// of the outermost scope awaits or starts is in the scope, and enters immediately with the same fencing token. The lock is released when
/// the outermost work ends. Work that was started in the scope and is still running then has to acquire the lock again. The lock does not
/// separate parallel branches of one flow. Thread-safe. Use one object per lock and process, since objects do not share their scopes.
/// </summary>
/// <param name="mutex">The lock.</param>
public sealed class ReentrantMutex(DistributedMutex mutex)
{
    private readonly AsyncLocal<Scope?> _current = new();

    /// <summary>Gets the lock of the current scope; null outside of a scope.</summary>
    public LockHandle? Current => _current.Value is { IsOpen: true } scope ? scope.Handle : null;

    /// <summary>Runs work while the lock is held. Uses the lock of the current scope, or waits until it is acquired.</summary>
    /// <param name="work">
    /// The work, which runs in the caller's context. Its token is cancelled when the lock is lost, and with
    /// <paramref name="cancellationToken"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and the work.</param>
    /// <exception cref="UnavailableException">No server responded in time. The work was not started.</exception>
    public async Task RunAsync(Func<LockHandle, CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        if (Current is { } outer)
        {
            await RunUnderAsync(outer, work, cancellationToken).ConfigureAwait(false);
            return;
        }

        // The work may need the caller's scheduler, as that of a grain does.
        var handle = await mutex.AcquireAsync(cancellationToken).ConfigureAwait(true);
        await using var disposal = handle.ConfigureAwait(false);
        var scope = new Scope(handle);
        _current.Value = scope;
        try
        {
            await RunUnderAsync(handle, work, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            scope.IsOpen = false;
            _current.Value = null;
        }
    }

    private static async Task RunUnderAsync(
        LockHandle handle, Func<LockHandle, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, handle.LostToken);
        await work(handle, limit.Token).ConfigureAwait(false);
    }

    private sealed class Scope(LockHandle handle)
    {
        private volatile bool _isOpen = true;

        public LockHandle Handle => handle;

        public bool IsOpen
        {
            get => _isOpen;
            set => _isOpen = value;
        }
    }
}
