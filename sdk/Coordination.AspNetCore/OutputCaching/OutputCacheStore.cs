using System.Buffers.Binary;
using Coordination.Caching;
using Microsoft.AspNetCore.OutputCaching;

namespace Coordination.AspNetCore;

/// <summary>
/// Keeps each response in the key <c>entries/KEY</c>, and an empty key <c>tags/TAG/KEY</c> for each of its tags. They have one lease, so
/// they expire and are evicted together. Thread-safe.
/// </summary>
internal sealed class OutputCacheStore(CoordinationNamespace store, CoordinationOutputCacheOptions options, TimeProvider time)
    : IOutputCacheStore
{
    /// <summary>An entry begins with the version of its format, and the time of its expiry in milliseconds since 1970.</summary>
    private const byte Version = 1;
    private const int HeaderLength = 1 + sizeof(long);
    private const int ConcurrentEvictionsMax = 64;

    /// <summary>Leases have a limit of 285 years.</summary>
    private static readonly TimeSpan ValidityMax = TimeSpan.FromDays(36_500);

    private readonly StoreBreaker _breaker = new(store, options.Prefix + "entries/", options.Timeout, "The output cache");
    private readonly SizeLimit _limit = new(store, options.Prefix, options.StoreBytesMax, time, Log.Of(store));

    public async ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        var found = await _breaker.TryCallAsync(
            token => store.KeyValues.GetAsync(EntryKey(key), cancellationToken: token), cancellationToken).ConfigureAwait(false);
        return found?.KeyValue is { } entry ? ReadUnexpired(entry.Value.Bytes.Span) : null;
    }

    public async ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(value);
        if (validFor > TimeSpan.Zero && value.Length <= options.ResponseBytesMax)
        {
            await _breaker.TryCallAsync(
                token => WriteAsync(key, value, tags ?? [], validFor < ValidityMax ? validFor : ValidityMax, token), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <remarks>Throws if the store is away, since the caller must know that outdated responses remain.</remarks>
    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentEvictionsMax, CancellationToken = cancellationToken };
        var pages = store.KeyValues.GetPagesAsync(KeyRange.Prefix(TagPrefix(tag)), cancellationToken: cancellationToken);
        await foreach (var page in pages.ConfigureAwait(false))
        {
            await Parallel.ForEachAsync(page.KeyValues, parallel, RevokeAsync).ConfigureAwait(false);
        }
    }

    /// <summary>Checks the time, too, because leases last whole seconds, at least two, and can last longer after an outage.</summary>
    private byte[]? ReadUnexpired(ReadOnlySpan<byte> entry) =>
        entry.Length >= HeaderLength && entry[0] == Version
        && time.GetUtcNow().ToUnixTimeMilliseconds() < BinaryPrimitives.ReadInt64LittleEndian(entry[1..])
            ? entry[HeaderLength..].ToArray()
            : null;

    private async Task<TransactionResult> WriteAsync(
        string key, byte[] value, string[] tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        string[] tagKeys = [.. tags.Select(tag => TagPrefix(tag) + EscapedName.Escape(key)).Distinct(StringComparer.Ordinal)];
        var bytes = StoredSize.OfKey(EntryKey(key), HeaderLength + value.Length) + tagKeys.Sum(static tag => StoredSize.OfKey(tag, 0));
        if (!await _limit.TryTakeAsync(bytes, cancellationToken).ConfigureAwait(false))
        {
            throw new SizeLimitException(_limit);
        }

        var entry = new byte[HeaderLength + value.Length];
        entry[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(entry.AsSpan(1), (time.GetUtcNow() + validFor).ToUnixTimeMilliseconds());
        value.CopyTo(entry, HeaderLength);

        var lease = await store.Leases.GrantAsync(validFor, cancellationToken: cancellationToken).ConfigureAwait(false);
        var leased = new PutOptions { Lease = lease.Id };
        var write = store.KeyValues.When()
            .Then([Operation.Put(EntryKey(key), entry, leased), .. tagKeys.Select(tagKey => Operation.Put(tagKey, string.Empty, leased))])
            .CommitAsync(cancellationToken);
        return await store.Leases.RevokeIfRefusedAsync(write, [lease.Id], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes the response of a tag's key. A response that has replaced it has another lease, and stays.</summary>
    private async ValueTask RevokeAsync(KeyValue tagKey, CancellationToken cancellationToken)
    {
        try
        {
            await store.Leases.RevokeAsync(tagKey.Lease, cancellationToken).ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // The response has expired, or another instance has evicted it.
        }
    }

    private string EntryKey(string key) => $"{options.Prefix}entries/{EscapedName.Escape(key)}";

    private string TagPrefix(string tag) => $"{options.Prefix}tags/{EscapedName.Escape(tag)}/";
}
