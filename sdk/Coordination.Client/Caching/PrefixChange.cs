namespace Coordination.Client;

/// <summary>The changes of the keys with a prefix.</summary>
/// <param name="Keys">All keys after the changes.</param>
/// <param name="Changes">The changed keys; in the first item, all existing keys.</param>
/// <param name="HasLostData">
/// Whether the store has lost data. The changes are then the difference between its old and new state, and can be empty.
/// </param>
internal sealed record PrefixChange(CacheSnapshot Keys, IReadOnlyList<CacheChange> Changes, bool HasLostData = false)
{
    /// <summary>Gets the revision after the changes.</summary>
    public long Revision => Keys.Revision;

    /// <summary>Gets the cluster's term if all keys were just read; otherwise 0.</summary>
    public ulong ReadTerm { get; init; }

    /// <summary>Gets a value that indicates whether all keys were just read, from a cluster that was restored at some time.</summary>
    public bool IsReadAfterRestore => RevisionLeap.IsTermOfRestore(ReadTerm);

    /// <summary>Creates the first item of a feed.</summary>
    public static PrefixChange First(IEnumerable<KeyValue> keys, long revision)
    {
        var all = CacheSnapshot.Of(keys, revision);
        return new PrefixChange(all, [.. all.KeyValues.Select(static key => new CacheChange(key.Key, null, key))]);
    }
}
