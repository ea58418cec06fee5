using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Commands;

/// <summary>A transaction that creates a key if it is missing, or deletes a key if it has a certain create revision.</summary>
/// <param name="Key">The key; not empty.</param>
/// <param name="CreateRevision">The create revision of the key to delete; 0 to create the key.</param>
/// <param name="Value">The value of the new key.</param>
/// <param name="Lease">The lease of the new key; 0 for none.</param>
public readonly record struct KeyWrite(ReadOnlyMemory<byte> Key, long CreateRevision, ReadOnlyMemory<byte> Value = default, long Lease = 0)
{
    /// <summary>Gets a value that indicates whether it creates the key.</summary>
    public bool IsPut => CreateRevision == 0;

    /// <summary>Returns the same transaction in the general form.</summary>
    public TxnOperation Expand()
    {
        var range = KeyRange.OfKey(Key.Span);
        return new TxnOperation(
            [new Comparison(range, CompareTarget.Create, CompareResult.Equal, CreateRevision, default)],
            [IsPut ? new PutOperation(range.Start, Value, Lease) : new DeleteRangeOperation(range)],
            []);
    }
}
