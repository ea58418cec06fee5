using Medallion.Threading;

namespace Coordination.DistributedLock;

/// <summary>An acquired lock or permit.</summary>
public sealed class CoordinationSynchronizationHandle : IDistributedSynchronizationHandle
{
    private readonly LockHandle _handle;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenRegistration _loss;

    internal CoordinationSynchronizationHandle(LockHandle handle)
    {
        _handle = handle;
        _loss = handle.LostToken.UnsafeRegister(static lost => ((CancellationTokenSource)lost!).Cancel(), _lost);
    }

    /// <summary>
    /// Gets a token that is cancelled when the lock may be lost, before another process can acquire it. Releasing the lock does not cancel
    /// it.
    /// </summary>
    public CancellationToken HandleLostToken => _lost.Token;

    /// <summary>
    /// Gets a number that is greater than those of all earlier holders. A resource that refuses lower numbers is safe from holders that
    /// were paused for longer than their lock lived.
    /// </summary>
    public long FencingToken => _handle.FencingToken.Value;

    /// <inheritdoc/>
    public void Dispose() => Blocking.Wait(async () =>
    {
        await DisposeAsync().ConfigureAwait(false);
        return true;
    });

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        // The release cancels the token of the handle, too.
        _loss.Unregister();
        return _handle.DisposeAsync();
    }
}
