using Microsoft.Extensions.Caching.Distributed;

namespace Coordination.Caching;

/// <summary>
/// A cache in the coordinator or in etcd. The store removes entries that expire by their leases, so nothing has to clean up, and the clocks
/// of the applications can differ. It counts whole seconds, and raises times below its minimum, 2 seconds by default. An entry for more
/// than 100 years does not expire. Thread-safe.
/// </summary>
/// <param name="store">The namespace of the keys.</param>
/// <param name="prefix">The beginning of all keys.</param>
/// <param name="time">The clock; null for the system's.</param>
public sealed class CoordinationCache(CoordinationNamespace store, string prefix = "cache/", TimeProvider? time = null) : IDistributedCache
{
    internal const long StoreBytesMaxDefault = StoredSize.LimitDefault;

    /// <summary>Leases have a limit of 285 years.</summary>
    private static readonly TimeSpan Forever = TimeSpan.FromDays(36_500);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private SizeLimit? _limit;

    /// <summary>
    /// Gets the size that the entries and their history may take in the store, for all instances together. Beyond it, a new entry is
    /// evicted immediately: <see cref="SetAsync"/> removes the old one, stores nothing, and logs a warning. It does the same when a
    /// budget of the application or the store is full.
    /// </summary>
    /// <value>The default is 128 MiB. With this value, the size is at most a sixteenth of the store's quota.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is below 64 KiB.</exception>
    public long StoreBytesMax
    {
        get;
        init => field = value >= StoredSize.LimitMin ? value : throw new ArgumentOutOfRangeException(nameof(value), value, StoredSize.Rule);
    } = StoreBytesMaxDefault;

    private SizeLimit Limit => _limit ?? LazyInitializer.EnsureInitialized(
        ref _limit, () => new SizeLimit(store, prefix, StoreBytesMax, _time, store.LoggerFactory.CreateLogger("Coordination.Caching")));

    /// <inheritdoc/>
    public byte[]? Get(string key) => Blocking.Wait(() => GetAsync(key));

    /// <inheritdoc/>
    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Blocking.Wait(() => SetAsync(key, value, options));

    /// <inheritdoc/>
    public void Refresh(string key) => Blocking.Wait(() => RefreshAsync(key));

    /// <inheritdoc/>
    public void Remove(string key) => Blocking.Wait(() => RemoveAsync(key));

    /// <inheritdoc/>
    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        var found = (await store.KeyValues.GetAsync(prefix + key, cancellationToken: token).ConfigureAwait(false)).KeyValue;
        if (found is null || CacheEntry.Read(found.Value) is not { } entry)
        {
            return null;
        }

        var isValid = entry.Expiry switch
        {
            CacheExpiry.Fixed => true,
            CacheExpiry.SlidingUntilDeadline => await RenewUntilDeadlineAsync(found.Lease, token).ConfigureAwait(false),

            // Release 0.1 wrote the entry, and compares the clocks.
            _ when entry.AbsoluteExpiration <= _time.GetUtcNow() => false,
            _ => await RenewAsync(found.Lease, token).ConfigureAwait(false),
        };
        return isValid ? entry.Content.ToArray() : null;
    }

    /// <inheritdoc/>
    public async Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(options);
        var now = _time.GetUtcNow();
        var left = options.AbsoluteExpirationRelativeToNow ?? options.AbsoluteExpiration - now;
        if (left <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.AbsoluteExpiration, "The absolute expiration must be in the future.");
        }

        left = left < Forever ? left : null;
        var sliding = options.SlidingExpiration < Forever && !(left <= options.SlidingExpiration) ? options.SlidingExpiration : null;
        var expiry = sliding is null ? CacheExpiry.Fixed : left is null ? CacheExpiry.Sliding : CacheExpiry.SlidingUntilDeadline;
        if (!await TryWriteAsync(prefix + key, new CacheEntry(now + left, expiry, value), sliding, left, token).ConfigureAwait(false))
        {
            await RemoveAsync(key, token).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public Task RefreshAsync(string key, CancellationToken token = default) => GetAsync(key, token);

    /// <inheritdoc/>
    public async Task RemoveAsync(string key, CancellationToken token = default)
    {
        var deleted = await store.KeyValues.DeleteAsync(prefix + key, new DeleteOptions { ReturnPrevious = true }, token)
            .ConfigureAwait(false);
        await RevokeAsync(deleted.Previous is [var previous, ..] ? previous : null, token).ConfigureAwait(false);
    }

    /// <summary>Returns the id of the lease that ends with the absolute expiration of an entry. It has no keys.</summary>
    private static LeaseId DeadlineOf(LeaseId lease) => new(lease.Value ^ (1L << 61));

    /// <summary>Returns false if the cache, a budget of its application, or the store is full.</summary>
    private async Task<bool> TryWriteAsync(Key key, CacheEntry entry, TimeSpan? sliding, TimeSpan? left, CancellationToken token)
    {
        var length = CacheEntry.HeaderLength + entry.Content.Length;
        var taken = 0L;
        try
        {
            if (!await Limit.TryTakeAsync(StoredSize.OfKey(key, length), token).ConfigureAwait(false))
            {
                return false;
            }

            taken = StoredSize.OfKey(key, length);
            var leases = await GrantAsync(sliding, left, token).ConfigureAwait(false);
            var put = store.KeyValues.PutAsync(key, entry.Write(), new PutOptions { Lease = leases[0], ReturnPrevious = true }, token);
            var written = await store.Leases.RevokeIfRefusedAsync(put, leases, token).ConfigureAwait(false);
            Limit.Return(written.Previous is null ? 0 : taken - StoredSize.OfChange(key, length));
            await RevokeAsync(written.Previous, token).ConfigureAwait(false);
            return true;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.QuotaExceeded)
        {
            Limit.Return(taken);
            Limit.WarnOfFullStore(refusal.Message);
            return false;
        }
    }

    /// <summary>Returns the lease for the key of an entry, followed by that of its deadline if it needs one.</summary>
    private async Task<LeaseId[]> GrantAsync(TimeSpan? sliding, TimeSpan? left, CancellationToken token)
    {
        var lease = (sliding ?? left) is { } duration
            ? (await store.Leases.GrantAsync(duration, cancellationToken: token).ConfigureAwait(false)).Id
            : LeaseId.None;
        if (sliding is null || left is not { } deadline)
        {
            return [lease];
        }

        var granting = store.Leases.GrantAsync(deadline, DeadlineOf(lease), token);
        return [lease, (await store.Leases.RevokeIfRefusedAsync(granting, [lease], token).ConfigureAwait(false)).Id];
    }

    /// <summary>Renews the lease of an entry. Returns false if the entry has expired since it was read.</summary>
    private async Task<bool> RenewAsync(LeaseId lease, CancellationToken cancellationToken)
    {
        try
        {
            await store.Leases.RenewAsync(lease, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (LeaseNotFoundException)
        {
            return false;
        }
    }

    private async Task<bool> RenewUntilDeadlineAsync(LeaseId lease, CancellationToken cancellationToken) =>
        await store.Leases.FindAsync(DeadlineOf(lease), cancellationToken).ConfigureAwait(false) is not null
        && await RenewAsync(lease, cancellationToken).ConfigureAwait(false);

    /// <summary>Ends the leases of an entry that was replaced or removed. No other key has them.</summary>
    private async Task RevokeAsync(KeyValue? previous, CancellationToken cancellationToken)
    {
        if (previous is null || previous.Lease == LeaseId.None)
        {
            return;
        }

        try
        {
            await store.Leases.RevokeAsync(previous.Lease, cancellationToken).ConfigureAwait(false);
            if (CacheEntry.Read(previous.Value) is { Expiry: CacheExpiry.SlidingUntilDeadline })
            {
                await store.Leases.RevokeAsync(DeadlineOf(previous.Lease), cancellationToken).ConfigureAwait(false);
            }
        }
        catch (CoordinationException)
        {
            // The leases have no keys, and expire without renewal.
        }
    }
}
