using Coordination.Client;

namespace Coordination.Api.Recipes;

/// <summary>
/// The lease of a new claim: the caller's, or one that is granted when a message is available. A granted lease is revoked on disposal
/// unless the claim was made. For one call.
/// </summary>
internal sealed class ClaimLease(LeaseClient leases, long named, TimeSpan timeToLive) : IAsyncDisposable
{
    private bool _isKept;

    /// <summary>The lease; none until it was asked for.</summary>
    public LeaseId Id { get; private set; } = new(named);

    public async ValueTask<LeaseId> GetAsync(CancellationToken cancellationToken)
    {
        if (Id == LeaseId.None)
        {
            Id = (await leases.GrantReservedAsync(timeToLive, cancellationToken).ConfigureAwait(false)).Id;
        }

        return Id;
    }

    /// <summary>The claim is made, and the lease is the caller's.</summary>
    public void Keep() => _isKept = true;

    public async ValueTask DisposeAsync()
    {
        if (_isKept || named != 0 || Id == LeaseId.None)
        {
            return;
        }

        try
        {
            await leases.RevokeAsync(Id).ConfigureAwait(false);
        }
        catch (CoordinationException)
        {
            // The lease expires.
        }
    }
}
