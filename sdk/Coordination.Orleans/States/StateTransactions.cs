using System.Diagnostics;

namespace Coordination.Orleans;

/// <summary>
/// Commits conditional writes of states that share a partition, and finds out the outcome after a lost response. Thread-safe.
/// <list type="bullet">
/// <item>Two activations can write equal values. So a transaction also writes its id to a <i>marker</i> key. The history of that key shows
/// which transaction has written a revision.</item>
/// <item>The condition of a new state holds again after it was cleared. So before a creation is repeated, a <i>fence</i> key makes the
/// earlier attempt fail, however late it arrives.</item>
/// </list>
/// </summary>
/// <param name="store">The states.</param>
/// <param name="markerKey">The marker, and the beginning of the fences.</param>
internal sealed class StateTransactions(ProviderStore store, Key markerKey)
{
    private const int AttemptsMax = 3;

    /// <summary>Longer than a request can wait in a paused server.</summary>
    private static readonly TimeSpan FenceTimeToLive = TimeSpan.FromDays(1);

    /// <summary>The time without markers and fences after the store has refused them.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(1);

    private long _pauseEnd;

    /// <summary>Applies all writes or none.</summary>
    /// <returns>The revision of the writes; null if a condition does not hold.</returns>
    /// <exception cref="OutcomeUnknownException">The writes may have been applied. With other exceptions, they were not.</exception>
    public async Task<long?> CommitAsync(ConditionalPut[] puts, CancellationToken cancellationToken)
    {
        if (Stopwatch.GetTimestamp() >= Volatile.Read(ref _pauseEnd))
        {
            try
            {
                return await CommitAsync(puts, Guid.NewGuid().ToString("N"), cancellationToken).ConfigureAwait(false);
            }
            catch (CoordinationException refusal) when (
                refusal.Error is CoordinationError.NotSupported or CoordinationError.PermissionDenied)
            {
                // The states are in another partition than the marker, or the user may write only them.
                var revision = await CommitAsync(puts, id: null, cancellationToken).ConfigureAwait(false);
                Volatile.Write(ref _pauseEnd, Stopwatch.GetTimestamp() + ((long)PauseAfterRefusal.TotalSeconds * Stopwatch.Frequency));
                return revision;
            }
        }

        return await CommitAsync(puts, id: null, cancellationToken).ConfigureAwait(false);
    }

    private async Task<long?> CommitAsync(ConditionalPut[] puts, string? id, CancellationToken cancellationToken)
    {
        OutcomeUnknownException? lost = null;
        var isFenced = id is not null && Array.Exists(puts, static put => put.Revision == 0);
        string? fence = null;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await (fence is null ? Task.CompletedTask : SetFenceAsync(fence, cancellationToken)).ConfigureAwait(false);
                fence = isFenced ? $"{markerKey}/{id}-{attempt}" : null;
                var transaction = store.CreateTransaction(puts);
                transaction = id is null ? transaction : transaction.Then(Operation.Put(markerKey, id));
                transaction = fence is null ? transaction : transaction.When(Condition.Missing(fence));
                var result = await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
                return result.Succeeded ? result.Revision
                    : lost is null ? null
                    : await FindEarlierAttemptAsync(puts, id, lost, cancellationToken).ConfigureAwait(false);
            }
            catch (OutcomeUnknownException unknown) when (attempt < AttemptsMax && unknown != lost)
            {
                lost = unknown;
            }
            catch (CoordinationException failure) when (lost is not null && failure is not OutcomeUnknownException)
            {
                throw ProviderStore.UnknownAfter(failure);
            }
        }
    }

    private async Task SetFenceAsync(Key fence, CancellationToken cancellationToken)
    {
        var lease = await store.Client.Leases.GrantAsync(FenceTimeToLive, cancellationToken: cancellationToken).ConfigureAwait(false);
        await store.TryPutAsync([new(fence, default, 0) { Lease = lease.Id }], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the revision at which an attempt without a response was applied; null if no state has its value.</summary>
    private async Task<long?> FindEarlierAttemptAsync(
        ConditionalPut[] puts, string? id, OutcomeUnknownException lost, CancellationToken cancellationToken)
    {
        foreach (var put in puts)
        {
            var found = (await store.KeyValues.GetAsync(put.Key, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue;
            if (found is null || found.ModRevision == put.Revision || found.Value != put.Value)
            {
                continue;
            }

            var then = new ReadOptions { Revision = id is null ? throw lost : found.ModRevision };
            if ((await store.KeyValues.GetAsync(markerKey, then, cancellationToken).ConfigureAwait(false)).KeyValue is { } marker
                && marker.Value.ToString() == id)
            {
                return marker.ModRevision;
            }
        }

        return null;
    }
}
