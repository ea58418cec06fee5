using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>
/// The lease of a node that a request writes. A request with the same time to live as before renews the lease that the node has; otherwise
/// the node gets a new one. Of one request.
/// </summary>
internal sealed class NodeLease(LeaseClient leases, TimeSpan? timeToLive) : IAsyncDisposable
{
    /// <summary>The smallest time that can be granted. It stands for 0, which ends the lease as soon as the node is written.</summary>
    private static readonly TimeSpan Smallest = TimeSpan.FromSeconds(1);

    private LeaseId _granted;
    private LeaseId _replaced;
    private bool _isDone;

    /// <summary>Gets the lease; none if the node does not expire.</summary>
    public LeaseId Id { get; private set; }

    /// <summary>Chooses the lease for a node.</summary>
    /// <param name="target">The node as it is; null for a new one.</param>
    public async Task PrepareAsync(StoredNode? target)
    {
        _replaced = target?.OwnLease ?? LeaseId.None;
        if (timeToLive is not { } time)
        {
            Id = LeaseId.None;
        }
        else if (_replaced != LeaseId.None && time > TimeSpan.Zero && target!.TimeToLive == time)
        {
            Id = _replaced;
        }
        else
        {
            if (_granted == LeaseId.None)
            {
                _granted = (await leases.GrantAsync(time > TimeSpan.Zero ? time : Smallest).ConfigureAwait(false)).Id;
            }

            Id = _granted;
        }
    }

    /// <summary>
    /// Renews or ends leases after the node was written. Returns false if the node's lease, and so the node, has expired.
    /// </summary>
    public async Task<bool> CompleteAsync()
    {
        if (Id != LeaseId.None && Id == _replaced)
        {
            try
            {
                await leases.RenewAsync(Id).ConfigureAwait(false);
                return true;
            }
            catch (LeaseNotFoundException)
            {
                return false;
            }
        }

        _isDone = Id == _granted;
        await RevokeAsync(_replaced).ConfigureAwait(false);
        if (timeToLive == TimeSpan.Zero)
        {
            await RevokeAsync(Id).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Ends a lease that was granted and not used.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isDone)
        {
            await RevokeAsync(_granted).ConfigureAwait(false);
        }
    }

    private async Task RevokeAsync(LeaseId lease)
    {
        if (lease == LeaseId.None)
        {
            return;
        }

        try
        {
            await leases.RevokeAsync(lease).ConfigureAwait(false);
        }
        catch (CoordinationException)
        {
            // The lease has nothing to protect, and expires without renewal.
        }
    }
}
