namespace Coordination.Recipes;

/// <summary>
/// Adds failures of shards to a timeline, where the doctor finds them. A shard keeps its owner after a failure, so its own timeline has
/// no ending for that. Thread-safe.
/// </summary>
/// <param name="store">The namespace of the service.</param>
/// <param name="name">The name of the timeline.</param>
/// <param name="time">The clock.</param>
internal sealed class ShardErrors(CoordinationNamespace store, Key name, TimeProvider time)
{
    /// <summary>All shards usually fail together and again and again, so a process records only one failure in this time.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long _nextTicks;

    /// <summary>Creates a key, and revokes its lease with the error. Never throws.</summary>
    public async Task RecordAsync(int shard, Exception failure)
    {
        var (now, next) = (time.GetMonotonic(), Volatile.Read(ref _nextTicks));
        if (now.Ticks < next || Interlocked.CompareExchange(ref _nextTicks, (now + Interval).Ticks, next) != next)
        {
            return;
        }

        try
        {
            var session = await store.Leases.OpenSessionAsync(Interval).ConfigureAwait(false);
            await using var disposal = session.ConfigureAwait(false);
            session.Reason = RevocationReason.Failed($"shard {shard}: {failure.GetType().Name}: {failure.Message}");
            await store.KeyValues.PutAsync(name.Append($"/{session.Id}"), HolderDocument.Describe(time), new() { Lease = session.Id })
                .ConfigureAwait(false);
        }
        catch (Exception refusal) when (refusal is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The log has the failure.
        }
    }
}
