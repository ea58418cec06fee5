using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>
/// Writes keys that the store deletes some time after their last write. The writes of ten seconds share a lease, so that most of them need
/// only one request. Thread-safe.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="lifetimeMin">The time for which a key stays at least.</param>
/// <param name="limit">The limit for the size of the keys.</param>
internal sealed class ExpiringKeys(CoordinationNamespace store, TimeSpan lifetimeMin, SizeLimit limit)
{
    private static readonly TimeSpan SharedFor = TimeSpan.FromSeconds(10);

    private volatile SharedLease? _lease;

    /// <summary>Writes a key if its last change has a revision, which is 0 for a missing key.</summary>
    /// <returns>Whether the key was written, and its value and revision after the call. A missing key has an empty value.</returns>
    /// <exception cref="SizeLimitException">The limit is reached.</exception>
    public async Task<(bool IsWritten, Value Value, long Revision)> TryPutAsync(
        Key key, Value value, long revision, CancellationToken cancellationToken)
    {
        var bytes = revision == 0 ? StoredSize.OfKey(key, value.Bytes.Length) : StoredSize.OfChange(key, value.Bytes.Length);
        if (!await limit.TryTakeAsync(bytes, cancellationToken).ConfigureAwait(false))
        {
            throw new SizeLimitException(limit);
        }

        TransactionResult result;
        try
        {
            result = await CommitAsync().ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // The lease was revoked, or the store has lost its data.
            _lease = null;
            result = await CommitAsync().ConfigureAwait(false);
        }
        catch (CoordinationException failure) when (failure is not OutcomeUnknownException)
        {
            limit.Return(bytes);
            throw;
        }

        if (result.Succeeded)
        {
            return (true, value, result.Revision);
        }

        limit.Return(bytes);
        return ((GetResult)result.Results[0]).KeyValue is { } found ? (false, found.Value, found.ModRevision) : (false, default, 0);

        async Task<TransactionResult> CommitAsync() => await store.KeyValues
            .When(Condition.ModRevision(key, Comparison.Equal, revision))
            .Then(Operation.Put(key, value, await GetLeaseAsync(cancellationToken).ConfigureAwait(false)))
            .Else(Operation.Get(key))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<PutOptions> GetLeaseAsync(CancellationToken cancellationToken)
    {
        var now = Environment.TickCount64;
        var lease = _lease;
        if (lease is null || now >= lease.SharedUntil)
        {
            // Concurrent calls can grant several leases. All of them expire.
            var grant = await store.Leases.GrantAsync(lifetimeMin + SharedFor, cancellationToken: cancellationToken).ConfigureAwait(false);
            _lease = lease = new SharedLease(new PutOptions { Lease = grant.Id }, now + (long)SharedFor.TotalMilliseconds);
        }

        return lease.Options;
    }

    private sealed record SharedLease(PutOptions Options, long SharedUntil);
}
