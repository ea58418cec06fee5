namespace Coordination.Client;

/// <summary>
/// The identity and revision of a store. A different cluster id, or a revision lower than one seen before, means that the store was
/// recreated or restored from a backup.
/// </summary>
/// <param name="ClusterId">The id of the cluster. A cluster that is recreated with the same members can have the same id.</param>
/// <param name="Revision">The current revision. It includes every write that was acknowledged before the call.</param>
public sealed record StoreIdentity(ulong ClusterId, long Revision)
{
    /// <summary>Gets the term of the response, which reveals a restore; 0 if it is unknown. An election changes no identity.</summary>
    internal ulong Term { get; init; }

    /// <inheritdoc/>
    public bool Equals(StoreIdentity? other) => other is not null && ClusterId == other.ClusterId && Revision == other.Revision;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(ClusterId, Revision);
}
