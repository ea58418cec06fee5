using System.Collections.Immutable;
using System.Text.Json;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Reads and writes the keys of automatic certificates, and keeps a copy of them. Each configuration document has its own keys, because
/// its proxies can have their own secret keys. Thread-safe.
/// </summary>
internal sealed class CertificateStore(
    StoreClient store, IOptions<CoordinationProxyOptions> options, TimeProvider time, ILogger<CertificateStore> logger)
{
    private const int PageSize = 100;

    /// <summary>The time after which another proxy continues the order of a proxy that has crashed.</summary>
    private static readonly TimeSpan LockTimeToLive = TimeSpan.FromSeconds(10);

    private volatile ImmutableDictionary<string, StoredCertificate>? _records;
    private volatile string? _account;

    public string Prefix { get; } = $"{options.Value.RegistryPrefix.TrimEnd('/')}-certificates/{options.Value.ConfigurationName}/";

    /// <summary>Gets the copy of the records by host; null until the store has responded.</summary>
    public ImmutableDictionary<string, StoredCertificate>? Records => _records;

    /// <summary>Gets the copy of the account's encrypted key; null for none.</summary>
    public string? Account => _account;

    /// <summary>Gets the signal that the copy has changed.</summary>
    public ChangeSignal Changed { get; } = new();

    private string HostPrefix => $"{Prefix}hosts/";

    private string AccountKey => $"{Prefix}account";

    /// <summary>Updates the copy until it is cancelled.</summary>
    public Task FollowAsync(CancellationToken stopping)
    {
        var loop = CreateLoop("read the certificates in the store");
        return loop.RunAsync(
            async token =>
            {
                // The range ends before the keys of the lock.
                var range = KeyRange.Between(AccountKey, KeyRange.Prefix(HostPrefix).End);
                await using var cache = await store.Root.OpenCacheAsync(range, token);
                loop.Reset();
                var seen = cache.Current;
                Apply(seen, [], seen.KeyValues.Select(static key => new CacheChange(key.Key, null, key)));
                await foreach (var update in cache.UpdatesAsync(seen, token))
                {
                    Apply(update.Snapshot, _records!, update.Changes);
                }
            },
            stopping);
    }

    public RetryLoop CreateLoop(string purpose) => new(purpose, $"The proxy's role must allow reading and writing {Prefix}.", logger, time);

    /// <summary>Waits for the lock that all writes need.</summary>
    public Task<LockHandle> LockAsync(CancellationToken cancellationToken) =>
        new DistributedMutex(store.Root, $"{Prefix}lock", new LockOptions { TimeToLive = LockTimeToLive }).AcquireAsync(cancellationToken);

    /// <summary>Returns the current record of a host from the store.</summary>
    public async Task<StoredCertificate> ReadAsync(string host, CancellationToken cancellationToken) =>
        (await store.Root.KeyValues.GetAsync(HostPrefix + host, cancellationToken: cancellationToken)).KeyValue is { } key
            ? StoredCertificate.Read(key.Value.Bytes.Span)
            : StoredCertificate.Empty;

    /// <summary>Returns all current records from the store.</summary>
    public async Task<List<(string Host, StoredCertificate Record)>> ReadAllAsync(CancellationToken cancellationToken) =>
        await store.Root.KeyValues.GetPagesAsync(KeyRange.Prefix(HostPrefix), pageSize: PageSize, cancellationToken: cancellationToken)
            .SelectMany(static page => page.KeyValues)
            .Select(key => (key.Key.ToString()[HostPrefix.Length..], StoredCertificate.Read(key.Value.Bytes.Span)))
            .ToListAsync(cancellationToken);

    /// <summary>Returns the account's encrypted key from the store; null for none.</summary>
    public async Task<string?> ReadAccountAsync(CancellationToken cancellationToken) =>
        (await store.Root.KeyValues.GetAsync(AccountKey, cancellationToken: cancellationToken)).KeyValue?.Value.ToString();

    /// <summary>Returns the number of the document's version in the store; 0 for none.</summary>
    public async Task<long> ReadDocumentVersionAsync(CancellationToken cancellationToken) =>
        (await NamedConfiguration.FollowAsync(store.Root, options.Value.ConfigurationName, cancellationToken).FirstAsync(cancellationToken))
        .Version?.Number ?? 0;

    public Task WriteAsync(LockHandle held, string host, StoredCertificate record, CancellationToken cancellationToken) => WriteAsync(
        held, Operation.Put(HostPrefix + host, JsonSerializer.Serialize(record, CertificateJson.Default.StoredCertificate)),
        cancellationToken);

    public Task WriteAccountAsync(LockHandle held, string key, CancellationToken cancellationToken) =>
        WriteAsync(held, Operation.Put(AccountKey, key), cancellationToken);

    public Task DeleteAsync(LockHandle held, string host, CancellationToken cancellationToken) =>
        WriteAsync(held, Operation.Delete(HostPrefix + host), cancellationToken);

    /// <summary>Retries during an election, because an order whose URL is not stored would be placed again.</summary>
    private Task<TransactionResult> WriteAsync(LockHandle held, Operation operation, CancellationToken cancellationToken) =>
        new Backoff(TimeSpan.FromMilliseconds(200), time).RetryAsync(
            token => held.WriteAsync([operation], token), static failure => failure is UnavailableException or OutcomeUnknownException,
            cancellationToken);

    private void Apply(CacheSnapshot snapshot, ImmutableDictionary<string, StoredCertificate> records, IEnumerable<CacheChange> changes)
    {
        foreach (var change in changes.Where(change => change.Key.ToString().StartsWith(HostPrefix, StringComparison.Ordinal)))
        {
            var host = change.Key.ToString()[HostPrefix.Length..];
            records = change.After is { } key ? records.SetItem(host, StoredCertificate.Read(key.Value.Bytes.Span)) : records.Remove(host);
        }

        _account = snapshot.Find(AccountKey)?.Value.ToString();
        _records = records;
        Changed.Raise();
    }
}
