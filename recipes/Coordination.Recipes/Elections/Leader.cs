namespace Coordination.Recipes;

/// <summary>The leader of an election.</summary>
/// <param name="Candidate">The leader's key.</param>
/// <param name="Proposal">The leader's latest proposal, for example its address.</param>
/// <param name="Epoch">The <see cref="FencingToken"/>, by its earlier name.</param>
/// <param name="Lease">The lease of the leader's key.</param>
public sealed record Leader(Key Candidate, Value Proposal, FencingToken Epoch, LeaseId Lease)
{
    /// <summary>Gets the leader's fencing token. It is greater than those of all earlier leaders.</summary>
    public FencingToken FencingToken => Epoch;

    internal static Leader Of(KeyValue key) => new(key.Key, key.Value, new FencingToken(key.CreateRevision), key.Lease);
}
