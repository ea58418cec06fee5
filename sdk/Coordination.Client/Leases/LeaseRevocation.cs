namespace Coordination.Client;

/// <summary>
/// Revokes the lease of a session until a server responds or the client is disposed. The client cannot wait for the lease to expire
/// instead: leases do not expire during an outage, and a new leader gives them their full time again.
/// </summary>
internal static class LeaseRevocation
{
    /// <summary>Starts the revocation. The task completes after the first call, and never fails; retries run in the background.</summary>
    /// <returns>The task of the retries.</returns>
    public static async Task<Task> StartAsync(LeaseClient client, LeaseKeeper keeper, LeaseId lease, RevocationReason? reason = null)
    {
        if (await TrySendAsync(RevokeAsync, keeper, lease).ConfigureAwait(false))
        {
            return Task.CompletedTask;
        }

        keeper.Telemetry.RevocationPostponed(lease);
        return TrySendAsync(token => Retry.UntilAnsweredAsync(RevokeAsync, token), keeper, lease);

        Task<Etcd.LeaseRevokeResponse> RevokeAsync(CancellationToken token) => client.RevokeRepeatablyAsync(lease, reason, token);
    }

    /// <summary>Returns false if the request must be repeated.</summary>
    private static async Task<bool> TrySendAsync(Func<CancellationToken, Task> send, LeaseKeeper keeper, LeaseId lease)
    {
        try
        {
            await send(keeper.Stopping).ConfigureAwait(false);
        }
        catch (UnavailableException)
        {
            return false;
        }
        catch (Exception ended) when (ended is LeaseNotFoundException or OperationCanceledException or ObjectDisposedException)
        {
            // The lease has ended, or the client has.
        }
        catch (CoordinationException refusal)
        {
            keeper.Telemetry.RevocationRefused(lease, refusal.Error);
        }

        return true;
    }
}
