using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>
/// An acquired lock, until it is disposed or lost. While <see cref="IsLost"/> is false, no other process can acquire it. A process can be
/// paused after that check, so writes that must never happen twice need <see cref="PutAsync"/>, <see cref="WriteAsync"/>, or a resource
/// that checks the <see cref="FencingToken"/>. Thread-safe.
/// </summary>
public interface ILockHandle : IAsyncDisposable
{
    /// <summary>Gets the fencing token. It is greater than the tokens of all earlier holders.</summary>
    FencingToken FencingToken { get; }

    /// <summary>
    /// Gets a token that is cancelled when the lock is released or may be lost, before another process can acquire it. The end of the
    /// <see cref="LockOptions.MaxHoldTime"/> counts as a loss, but the lock stays held until the handle is disposed.
    /// </summary>
    CancellationToken LostToken { get; }

    /// <summary>Gets a value that indicates whether the lock was released or may be lost. It never becomes false again.</summary>
    bool IsLost { get; }

    /// <summary>Gets the condition that the lock is held, for your own transactions in its namespace.</summary>
    Condition HeldCondition { get; }

    /// <summary>Writes a key if the lock is still held.</summary>
    /// <param name="key">The key, in the namespace of the lock.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The lock is not held. Nothing was changed.</exception>
    Task PutAsync(Key key, Value value, CancellationToken cancellationToken = default);

    /// <summary>Applies operations in a transaction that succeeds only if the lock is still held.</summary>
    /// <param name="operations">The operations.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The lock is not held. Nothing was changed.</exception>
    Task<TransactionResult> WriteAsync(IReadOnlyList<Operation> operations, CancellationToken cancellationToken = default);
}
