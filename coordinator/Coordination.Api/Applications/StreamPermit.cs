namespace Coordination.Api.Applications;

/// <summary>An open stream of an application. Only its call uses it, and disposes it once.</summary>
/// <param name="account">The account that has counted the stream.</param>
/// <param name="pool">The count.</param>
/// <param name="ended">See <see cref="Ended"/>.</param>
internal sealed class StreamPermit(ApplicationAccount account, ApplicationAccount.Pool pool, CancellationToken ended) : IDisposable
{
    /// <summary>Gets a token that is cancelled when the application is evicted or removed.</summary>
    public CancellationToken Ended => ended;

    /// <inheritdoc/>
    public void Dispose() => account.Close(pool);
}
