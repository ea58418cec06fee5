using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Apply;

/// <summary>The result of one operation.</summary>
public abstract record OperationResult;

/// <summary>The result of a put.</summary>
/// <param name="Previous">The previous state of the key, if it was requested and the key existed.</param>
public sealed record PutResult(KeyValue? Previous) : OperationResult;

/// <summary>The result of a deletion.</summary>
/// <param name="Deleted">The number of deleted keys.</param>
/// <param name="Previous">The deleted keys in key order, if they were requested.</param>
public sealed record DeleteRangeResult(long Deleted, IReadOnlyList<KeyValue> Previous) : OperationResult;

/// <summary>The result of a range read.</summary>
/// <param name="Items">The keys.</param>
/// <param name="Count">The number of keys in the range at the revision, without limit and filters.</param>
/// <param name="More">Whether there are more keys than the limit allowed.</param>
public sealed record RangeResult(IReadOnlyList<KeyValue> Items, long Count, bool More) : OperationResult;

/// <summary>Replaces the result of a write that was executed, if this replica has no memory for the keys that it returns.</summary>
public sealed record OversizedResult : OperationResult;

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether all comparisons were true.</param>
/// <param name="Results">The results of the operations, in order.</param>
/// <param name="Revisions">
/// The revision for the header of each result: before the transaction's first change the previous revision, then the transaction's own.
/// </param>
public sealed record TxnResult(bool Succeeded, IReadOnlyList<OperationResult> Results, IReadOnlyList<long> Revisions) : OperationResult;
