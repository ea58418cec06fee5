using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Commands;

/// <summary>An operation of a transaction, or a simple request.</summary>
public abstract record Operation;

/// <summary>Writes one key.</summary>
/// <param name="Key">The key; not empty.</param>
/// <param name="Value">The value.</param>
/// <param name="Lease">The lease to attach the key to; 0 for none.</param>
/// <param name="ReturnPrevious">Whether to return the previous state of the key.</param>
/// <param name="IgnoreValue">Whether to keep the current value. The key must exist.</param>
/// <param name="IgnoreLease">Whether to keep the current lease. The key must exist.</param>
public sealed record PutOperation(
    byte[] Key,
    ReadOnlyMemory<byte> Value,
    long Lease = 0,
    bool ReturnPrevious = false,
    bool IgnoreValue = false,
    bool IgnoreLease = false) : Operation;

/// <summary>Deletes the keys of a range.</summary>
/// <param name="Range">The range.</param>
/// <param name="ReturnPrevious">Whether to return the deleted keys.</param>
public sealed record DeleteRangeOperation(KeyRange Range, bool ReturnPrevious = false) : Operation;

/// <summary>Reads a range.</summary>
/// <param name="Range">The range.</param>
public sealed record RangeOperation(KeyRange Range) : Operation
{
    /// <summary>Gets the revision to read at; 0 or less for the current one.</summary>
    public long Revision { get; init; }

    /// <summary>Gets the maximum number of keys to return; 0 or less for all.</summary>
    public long Limit { get; init; }

    /// <summary>
    /// Gets the sort order. <see cref="SortOrder.None"/> means key order, or ascending order if <see cref="Target"/> is not the key.
    /// </summary>
    public SortOrder Order { get; init; }

    /// <summary>Gets the property to sort by.</summary>
    public SortTarget Target { get; init; }

    /// <summary>Gets a value that indicates whether values are left out.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Gets a value that indicates whether only the number of keys is returned.</summary>
    public bool CountOnly { get; init; }

    /// <summary>Gets the minimum mod revision of returned keys; 0 for no limit.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Gets the maximum mod revision of returned keys; 0 for no limit.</summary>
    public long MaxModRevision { get; init; }

    /// <summary>Gets the minimum create revision of returned keys; 0 for no limit.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Gets the maximum create revision of returned keys; 0 for no limit.</summary>
    public long MaxCreateRevision { get; init; }

    /// <summary>Gets a value that indicates whether only keys with a lease are returned. Commands in the log cannot have it.</summary>
    public bool LeasedOnly { get; init; }
}

/// <summary>The direction of a sorted range. The numbers are etcd's.</summary>
public enum SortOrder : byte
{
    /// <summary>Not sorted.</summary>
    None = 0,

    /// <summary>Ascending.</summary>
    Ascend = 1,

    /// <summary>Descending.</summary>
    Descend = 2,
}

/// <summary>The property that a range is sorted by. The numbers are etcd's.</summary>
public enum SortTarget : byte
{
    /// <summary>The key.</summary>
    Key = 0,

    /// <summary>The version.</summary>
    Version = 1,

    /// <summary>The create revision.</summary>
    Create = 2,

    /// <summary>The mod revision.</summary>
    Mod = 3,

    /// <summary>The value, bytewise.</summary>
    Value = 4,
}

/// <summary>
/// A transaction. If all comparisons are true, it executes the operations of <paramref name="Success"/>, otherwise those of
/// <paramref name="Failure"/>, all in one revision.
/// </summary>
/// <param name="Comparisons">
/// The conditions. They are evaluated on the state before the whole transaction, even in nested transactions.
/// </param>
/// <param name="Success">The operations if all comparisons are true.</param>
/// <param name="Failure">The operations otherwise.</param>
public sealed record TxnOperation(
    IReadOnlyList<Comparison> Comparisons, IReadOnlyList<Operation> Success, IReadOnlyList<Operation> Failure) : Operation;

/// <summary>A condition of a transaction.</summary>
/// <param name="Range">The key, or a range whose keys must all meet the condition. The numbers of a missing key are zero.</param>
/// <param name="Target">The property to compare.</param>
/// <param name="Result">The required result of the comparison.</param>
/// <param name="Number">The number to compare with, for all targets except the value.</param>
/// <param name="Value">The bytes to compare with if the target is the value.</param>
public sealed record Comparison(
    KeyRange Range, CompareTarget Target, CompareResult Result, long Number, ReadOnlyMemory<byte> Value);

/// <summary>The property that a <see cref="Comparison"/> examines. The numbers are etcd's. Unknown ones compare as equal.</summary>
public enum CompareTarget
{
    /// <summary>The version.</summary>
    Version = 0,

    /// <summary>The create revision.</summary>
    Create = 1,

    /// <summary>The mod revision.</summary>
    Mod = 2,

    /// <summary>The value.</summary>
    Value = 3,

    /// <summary>The lease.</summary>
    Lease = 4,
}

/// <summary>The required result of a <see cref="Comparison"/>. The numbers are etcd's. Unknown ones are always true.</summary>
public enum CompareResult
{
    /// <summary>The key's property is equal.</summary>
    Equal = 0,

    /// <summary>The key's property is greater.</summary>
    Greater = 1,

    /// <summary>The key's property is less.</summary>
    Less = 2,

    /// <summary>The key's property is different.</summary>
    NotEqual = 3,
}
