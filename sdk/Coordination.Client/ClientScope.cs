namespace Coordination.Client;

/// <summary>
/// The lifetime and scheduler of a client's recipes. This base class is the scope of the whole process: callbacks run on any thread, and
/// callers dispose their own locks and sessions. <c>Coordination.Orleans</c> has a scope for each grain activation. Thread-safe.
/// </summary>
internal class ClientScope
{
    /// <summary>Gets the scope of clients that a program creates.</summary>
    public static ClientScope Process { get; } = new();

    /// <summary>Gets a token that is cancelled when the scope begins to end. Background work stops, but sessions are still open.</summary>
    public virtual CancellationToken Ending => CancellationToken.None;

    /// <summary>Disposes an object when the scope ends, or immediately if it has ended. Sessions are disposed last.</summary>
    public virtual void Add(IAsyncDisposable held)
    {
    }

    /// <summary>Forgets an object that is being disposed.</summary>
    public virtual void Remove(IAsyncDisposable held)
    {
    }

    /// <exception cref="ObjectDisposedException">The scope has ended.</exception>
    public virtual void ThrowIfEnded()
    {
    }

    /// <summary>Cancels a token that is visible to the application. Only a substitute for the pool runs the callbacks itself.</summary>
    public virtual void Cancel(CancellationTokenSource source)
    {
        if (!LossNotices.TryCancel(source))
        {
            _ = source.CancelAsync();
        }
    }

    /// <summary>Runs a callback of the program. The end of the scope waits for it, so link its token to <see cref="Ending"/>.</summary>
    public virtual Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> callback, CancellationToken cancellationToken) =>
        callback(cancellationToken);

    /// <summary>Returns a stream that throws an <see cref="ObjectDisposedException"/> when the scope has ended.</summary>
    public virtual IAsyncEnumerable<T> LimitAsync<T>(IAsyncEnumerable<T> stream) => stream;

    /// <summary>Ends the scope, when its client is disposed.</summary>
    public virtual Task EndAsync() => Task.CompletedTask;
}
