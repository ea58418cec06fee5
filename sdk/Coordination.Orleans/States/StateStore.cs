using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Reads and writes the states of one service, for the grain storage. Thread-safe.
/// <para>
/// A state stays in the key in which it was created. No transaction can span its plain key and its shard, so these rules ensure that only
/// one of the two keys exists:
/// </para>
/// <list type="number">
/// <item>A plain key is created only while <see cref="StateKeys.ShardCount"/> is missing. The same transaction checks that.</item>
/// <item>A key in a shard is created only after that key was seen, and after a later read has not found the plain key.</item>
/// </list>
/// <para>Earlier releases do not follow the first rule, so <see cref="StateSpreader"/> waits until none of them runs.</para>
/// </summary>
internal sealed class StateStore(ProviderStore store)
{
    private readonly StateKeys _keys = new(store.Prefix);

    /// <summary>The writer of each shard, followed by that of the plain keys.</summary>
    private readonly BatchingWriter?[] _writers = new BatchingWriter?[StateKeys.ShardsMax + 1];

    /// <summary>The number of shards; 0 until it has been read from the store.</summary>
    private volatile int _shards;

    /// <summary>Returns a state; null if it does not exist.</summary>
    public async Task<(Value Value, StateVersion Version)?> FindAsync(GrainId grain, string name, CancellationToken cancellationToken)
    {
        // If both keys are missing, the state was missing at some time between the reads: it cannot change keys without being cleared.
        if (_shards == 0)
        {
            return await FindInAsync(null).ConfigureAwait(false)
                ?? (await HasShardsAsync(cancellationToken).ConfigureAwait(false)
                    ? await FindInAsync(StateKeys.ShardOf(grain, _shards)).ConfigureAwait(false)
                    : null);
        }

        return await FindInAsync(StateKeys.ShardOf(grain, _shards)).ConfigureAwait(false) ?? await FindInAsync(null).ConfigureAwait(false);

        async Task<(Value, StateVersion)?> FindInAsync(int? shard) =>
            await FindAsync(_keys.KeyOf(grain, name, shard), cancellationToken).ConfigureAwait(false) is { } found
                ? (found.Value, new StateVersion(found.ModRevision, shard))
                : null;
    }

    /// <summary>Writes a state if it has the expected version. Returns the new version; null on a conflict.</summary>
    public Task<StateVersion?> TryWriteAsync(
        GrainId grain, string name, Value value, StateVersion version, CancellationToken cancellationToken) => version.Revision == 0
        ? TryCreateAsync(grain, name, value, cancellationToken)
        : TryPutAsync(new(_keys.KeyOf(grain, name, version.Shard), value, version.Revision), version.Shard, cancellationToken);

    /// <summary>Deletes a state if it has the expected version. Returns false on a conflict.</summary>
    public async Task<bool> TryClearAsync(GrainId grain, string name, StateVersion version, CancellationToken cancellationToken) =>
        version.Revision == 0
            ? await FindAsync(grain, name, cancellationToken).ConfigureAwait(false) is null
            : await store.TryDeleteAsync(_keys.KeyOf(grain, name, version.Shard), version.Revision, cancellationToken)
                .ConfigureAwait(false);

    private async Task<StateVersion?> TryCreateAsync(GrainId grain, string name, Value value, CancellationToken cancellationToken)
    {
        var plain = new ConditionalPut(_keys.KeyOf(grain, name, null), value, 0);
        if (_shards == 0 && await TryCreatePlainAsync(plain, cancellationToken).ConfigureAwait(false) is { } created)
        {
            return created;
        }

        if (!await HasShardsAsync(cancellationToken).ConfigureAwait(false)
            || await FindAsync(plain.Key, cancellationToken).ConfigureAwait(false) is not null)
        {
            return null;
        }

        var shard = StateKeys.ShardOf(grain, _shards);
        return await TryPutAsync(new(_keys.KeyOf(grain, name, shard), value, 0), shard, cancellationToken).ConfigureAwait(false);
    }

    private async Task<StateVersion?> TryCreatePlainAsync(ConditionalPut put, CancellationToken cancellationToken)
    {
        try
        {
            return await TryPutAsync(put with { Missing = _keys.ShardCount }, null, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.NotSupported)
        {
            // An operator has divided the plain keys into partitions. Shards are not introduced while such partitions exist.
            return await HasShardsAsync(cancellationToken).ConfigureAwait(false)
                ? null
                : await TryPutAsync(put, null, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<StateVersion?> TryPutAsync(ConditionalPut put, int? shard, CancellationToken cancellationToken)
    {
        var writer = LazyInitializer.EnsureInitialized(
            ref _writers[shard ?? StateKeys.ShardsMax], () => new(new StateTransactions(store, _keys.MarkerOf(shard))));
        return await writer.TryPutAsync(put, cancellationToken).ConfigureAwait(false) is { } revision ? new(revision, shard) : null;
    }

    private async Task<bool> HasShardsAsync(CancellationToken cancellationToken)
    {
        if (_shards == 0 && await _keys.ReadShardCountAsync(store.KeyValues, cancellationToken).ConfigureAwait(false) is > 0 and var shards)
        {
            _shards = shards;
        }

        return _shards > 0;
    }

    private async Task<KeyValue?> FindAsync(Key key, CancellationToken cancellationToken) =>
        (await store.KeyValues.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue;
}
