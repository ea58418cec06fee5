namespace Coordination.Proxy;

/// <summary>
/// Follows what the document <c>proxy</c> protects, in a registry where it is not this proxy's document. That covers the time in which it
/// has no mark: its own proxies are stopped, lack the permission, or run an earlier release. Reading it is optional. One loop.
/// </summary>
internal sealed class DefaultDocumentFollower(ServedRegistry registry, RegistryView view, TimeProvider time)
{
    /// <summary>The time between two attempts without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(5);

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Waits until the store has returned the document or denied it.</summary>
    public Task WaitAsync(CancellationToken cancellationToken) => _settled.Task.WaitAsync(cancellationToken);

    public async Task RunAsync(Action answered, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var found in NamedConfiguration.FollowAsync(registry.Root, ProxyDocument.NameDefault, cancellationToken))
            {
                answered();
                var publication = await Publication.ReadAsync(registry.Root, found, cancellationToken);
                view.SetPublication(registry.Name, ProxyDocument.NameDefault, publication);
                _settled.TrySetResult();
            }
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            _settled.TrySetResult();
            await Task.Delay(Backoff.Spread(RefusedPause), time, cancellationToken);
        }
    }
}
