using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>
/// Keeps a lock unavailable for a while after its holder was lost. A holder writes a marker without a lease, and deletes it when it
/// releases the lock. So a waiter that is at the head and finds a marker knows that the last holder did not release the lock. The first
/// such waiter attaches the marker to a lease that is never renewed. The marker then disappears when the delay is over, even if that waiter
/// dies. Until then the lock is unavailable.
/// </summary>
internal sealed class LockDelay(CoordinationNamespace store, Key markerKey, TimeSpan delay)
{
    /// <summary>
    /// Gets a value that indicates whether this holder writes a marker. The markers of other holders are obeyed in any case.
    /// </summary>
    public bool IsEnabled => delay > TimeSpan.Zero;

    /// <summary>Starts the delay if it has not started yet. Idempotent.</summary>
    public async Task StartAsync(KeyValue marker, CancellationToken cancellationToken)
    {
        if (marker.Lease != LeaseId.None)
        {
            return;
        }

        var length = Read(marker);
        var lease = length > TimeSpan.Zero
            ? await Retry.UntilAnsweredAsync(
                token => store.Leases.GrantReservedAsync(length, token), cancellationToken).ConfigureAwait(false)
            : null;
        var write = lease is null
            ? Operation.Delete(markerKey)
            : Operation.Put(markerKey, marker.Value, new PutOptions { Lease = lease.Id });
        await store.KeyValues.When(Condition.ModRevision(markerKey, Comparison.Equal, marker.ModRevision)).Then(write)
            .CommitUntilAnsweredAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until the delay is over.</summary>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        KeyWait.UntilAsync(store, markerKey, marker => marker is null, cancellationToken);

    /// <summary>Writes the marker of a new holder.</summary>
    /// <exception cref="LockLostException">The holder's key does not exist any more.</exception>
    public async Task WriteMarkerAsync(OwnedKey holder, CancellationToken cancellationToken)
    {
        if (!IsEnabled)
        {
            return;
        }

        var written = await store.KeyValues.When(holder.ExistsCondition).Then(Operation.Put(markerKey, MarkerOf(holder)))
            .CommitUntilAnsweredAsync(cancellationToken).ConfigureAwait(false);
        if (!written.Succeeded)
        {
            throw new LockLostException("The lock was lost while it was acquired.");
        }
    }

    /// <summary>Removes a holder or waiter from the queue. A holder's marker is deleted with it, a waiter leaves the marker.</summary>
    public Task LeaveAsync(OwnedKey holder, CancellationToken cancellationToken)
    {
        var leave = Operation.Delete(holder.Key);
        return store.KeyValues.When(holder.ExistsCondition, Condition.Value(markerKey, Comparison.Equal, MarkerOf(holder)))
            .Then(leave, Operation.Delete(markerKey))
            .Else(Operation.Transaction(store.KeyValues.When(holder.ExistsCondition).Then(leave)))
            .CommitUntilAnsweredAsync(cancellationToken);
    }

    private Value MarkerOf(OwnedKey holder) => JsonSerializer.SerializeToUtf8Bytes(
        new LockDelayMarker(holder.Revision, (long)delay.TotalMilliseconds), RecipesJson.Default.LockDelayMarker);

    private static TimeSpan Read(KeyValue marker)
    {
        try
        {
            var content = JsonSerializer.Deserialize(marker.Value.Bytes.Span, RecipesJson.Default.LockDelayMarker);
            return TimeSpan.FromMilliseconds(
                Math.Clamp(content?.DelayMilliseconds ?? 0, 0, (long)Durations.TimeToLiveMax.TotalMilliseconds));
        }
        catch (JsonException)
        {
            // Not written by a holder.
            return TimeSpan.Zero;
        }
    }
}
