namespace Coordination.Recipes;

/// <summary>
/// A key that one participant created with its lease: a waiter of a <see cref="WaiterQueue"/>, or the claim on a message. If the key is
/// deleted and created again, the create revision differs.
/// </summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">The revision that created the key. It is also the fencing token.</param>
internal readonly record struct OwnedKey(Key Key, long Revision)
{
    /// <summary>Gets the condition that the key still exists and was not created again.</summary>
    public Condition ExistsCondition => Condition.CreateRevision(Key, Comparison.Equal, Revision);

    /// <summary>Gets the condition that the key exists and still has a lease. Waiters ignore a key without one.</summary>
    public Condition HeldCondition => ExistsCondition.AndLeased();

    /// <summary>Returns whether a version of the key meets <see cref="HeldCondition"/>.</summary>
    public bool IsHeldIn(KeyValue? version) => version?.CreateRevision == Revision && version.Lease != LeaseId.None;
}
