using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>A rollout with its key.</summary>
/// <param name="Service">The service.</param>
/// <param name="Key">The key, as it was read.</param>
/// <param name="CountsPrefix">The prefix of the proxies' counts.</param>
/// <param name="Rollout">The value of the key.</param>
internal sealed record StoredRollout(string Service, KeyValue Key, string CountsPrefix, Rollout Rollout)
{
    /// <summary>Gets the condition of all writes, so that a proxy that is late changes nothing.</summary>
    public Condition IsUnchanged => Condition.ModRevision(Key.Key, Comparison.Equal, Key.ModRevision);

    /// <summary>Writes the next state, and deletes the counts if the step has ended. Returns false if the key has changed.</summary>
    public async Task<bool> TryReplaceAsync(CoordinationNamespace root, Rollout next, CancellationToken cancellationToken)
    {
        Operation[] reset = next.IsRunning && next.Step == Rollout.Step ? [] : [Operation.DeleteRange(KeyRange.Prefix(CountsPrefix))];
        var write = root.KeyValues.When(IsUnchanged).Then([Operation.Put(Key.Key, next.Write()), .. reset]);
        return (await write.CommitAsync(cancellationToken)).Succeeded;
    }
}
