namespace Coordination.Recipes;

/// <summary>The leader of an election.</summary>
/// <param name="Candidate">The leader's key.</param>
/// <param name="Proposal">The leader's latest proposal, for example its address.</param>
/// <param name="Epoch">The <see cref="FencingToken"/>, by its earlier name.</param>
/// <param name="Lease">The lease of the leader's key.</param>
public sealed record Leader(Key Candidate, Value Proposal, [property: Obsolete("Use FencingToken.")] FencingToken Epoch, LeaseId Lease)
{
    /// <summary>Gets the leader's fencing token. It is greater than those of all earlier leaders.</summary>
#pragma warning disable CS0618 // The released constructor and deconstructor have the earlier name.
    public FencingToken FencingToken => Epoch;
#pragma warning restore CS0618

    internal static Leader Of(KeyValue key) => new(key.Key, key.Value, new FencingToken(key.CreateRevision), key.Lease);
}
