namespace Coordination.Recipes;

/// <summary>
/// The holder of a lock at the time of a read, for logs and status pages. The lock can have another holder by now. The holder describes
/// its own process, and etcd's clients do not.
/// </summary>
public sealed record LockHolderInfo
{
    /// <summary>Gets the holder's fencing token.</summary>
    public FencingToken FencingToken { get; init; }

    /// <summary>Gets the holder's lease.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>Gets the name of the holder's machine; null if it is unknown.</summary>
    public string? Host { get; init; }

    /// <summary>Gets the name of the holder's program; null if it is unknown.</summary>
    public string? Process { get; init; }

    /// <summary>Gets the id of the holder's process on its machine; null if it is unknown.</summary>
    public int? ProcessId { get; init; }

    /// <summary>
    /// Gets the time of the acquisition, in whole seconds by the holder's clock. It is null in the first second, and if the holder's client
    /// does not publish it.
    /// </summary>
    public DateTimeOffset? AcquiredAt { get; init; }

    /// <summary>Gets the number of waiters for the lock.</summary>
    public int Waiters { get; init; }

    /// <summary>Reads the holders of a lock, the oldest first.</summary>
    /// <param name="store">The namespace of the lock.</param>
    /// <param name="name">The name of the lock.</param>
    /// <param name="countHolders">Returns how many of the first keys of a queue hold the lock.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal static async Task<IReadOnlyList<LockHolderInfo>> ReadAsync(
        CoordinationNamespace store, Key name, Func<List<KeyValue>, int> countHolders, CancellationToken cancellationToken)
    {
        var (queue, _) = await WaiterKeys.ReadAsync(store, RecipeName.Prefix(name), cancellationToken).ConfigureAwait(false);
        var holders = Math.Min(queue.Count, countHolders(queue));
        return [.. queue.Take(holders).Select(key => Of(key, queue.Count - holders))];
    }

    private static LockHolderInfo Of(KeyValue key, int waiters)
    {
        var description = StoredJson.Find(key.Value.Bytes.Span, StoredJson.Default.HolderDocument);
        return new()
        {
            FencingToken = new FencingToken(key.CreateRevision),
            Lease = key.Lease,
            Host = description?.Host,
            Process = description?.Process,
            ProcessId = description?.Pid,
            AcquiredAt = StoredTime.Find(description?.Acquired),
            Waiters = waiters,
        };
    }
}
