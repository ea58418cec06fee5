namespace Coordination.Orleans;

/// <summary>A write of a key that must have a revision.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The new value.</param>
/// <param name="Revision">The revision of the present value; 0 if the key must not exist.</param>
internal readonly record struct ConditionalPut(Key Key, Value Value, long Revision)
{
    /// <summary>Gets another key that must not exist; empty for none.</summary>
    public Key Missing { get; init; }

    /// <summary>Gets the lease of the key; the default for none.</summary>
    public LeaseId Lease { get; init; }
}
