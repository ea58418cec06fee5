namespace Coordination.Client;

/// <summary>The result of an operation.</summary>
/// <param name="Revision">The revision of the store after the operation, or after the transaction that it is part of.</param>
public abstract record OperationResult(long Revision);

/// <summary>The result of reading a key.</summary>
/// <param name="KeyValue">The key, or null when it does not exist.</param>
/// <param name="Revision">The revision of the store, not of the key.</param>
public sealed record GetResult(KeyValue? KeyValue, long Revision) : OperationResult(Revision);

/// <summary>The result of reading a range.</summary>
/// <param name="KeyValues">The keys, in the order asked for.</param>
/// <param name="Count">The number of keys in the range, regardless of the limit.</param>
/// <param name="HasMore">Whether the limit excluded keys.</param>
/// <param name="Revision">The current revision of the store, even if an older one was read.</param>
public sealed record RangeResult(IReadOnlyList<KeyValue> KeyValues, long Count, bool HasMore, long Revision) : OperationResult(Revision);

/// <summary>One page of a range.</summary>
/// <param name="KeyValues">The keys, in bytewise order.</param>
/// <param name="SnapshotRevision">The revision that all pages show. A watch that starts at the next one misses no change.</param>
public sealed record RangePage(IReadOnlyList<KeyValue> KeyValues, long SnapshotRevision)
{
    /// <summary>Gets the term of the response, which reveals a restore.</summary>
    internal ulong Term { get; init; }
}

/// <summary>The result of a write.</summary>
/// <param name="Previous">The previous key and value, if requested and present.</param>
/// <param name="Revision">The revision of the write.</param>
public sealed record PutResult(KeyValue? Previous, long Revision) : OperationResult(Revision);

/// <summary>The result of a deletion.</summary>
/// <param name="Deleted">The number of deleted keys.</param>
/// <param name="Previous">The deleted keys and values, if requested.</param>
/// <param name="Revision">The revision of the store. It is unchanged if no key was deleted.</param>
public sealed record DeleteResult(long Deleted, IReadOnlyList<KeyValue> Previous, long Revision) : OperationResult(Revision);

/// <summary>The result of a transaction, or of a nested one.</summary>
/// <param name="Succeeded">Whether all conditions held. If so, the operations of Then were applied, otherwise those of Else.</param>
/// <param name="Results">The results of the operations, in order.</param>
/// <param name="Revision">The revision of the store after the transaction.</param>
public sealed record TransactionResult(bool Succeeded, IReadOnlyList<OperationResult> Results, long Revision) : OperationResult(Revision);
