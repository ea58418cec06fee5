namespace Coordination.Client;

/// <summary>A write whose leases were granted only for it.</summary>
internal static class LeasedWrite
{
    /// <summary>Waits for the write. A refusal revokes its leases, which would otherwise use up the application's budget.</summary>
    public static async Task<T> RevokeIfRefusedAsync<T>(
        this LeaseClient leases, Task<T> write, LeaseId[] granted, CancellationToken cancellationToken)
    {
        try
        {
            return await write.ConfigureAwait(false);
        }
        catch (RequestRefusedException)
        {
            await Task.WhenAll(granted.Where(static lease => lease != LeaseId.None).Select(RevokeAsync))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task RevokeAsync(LeaseId lease) => await leases.RevokeAsync(lease, cancellationToken).ConfigureAwait(false);
    }
}
