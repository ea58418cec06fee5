namespace Coordination.Replication.Directories;

/// <summary>
/// The identity of a node. It is chosen when the data directory is created, and stored there. Flags that would give other ids have no
/// effect on an existing directory.
/// </summary>
/// <param name="ClusterId">The cluster's id.</param>
/// <param name="MemberId">The id of this member.</param>
/// <param name="Members">The initial members of the cluster, ordered by id, with this one.</param>
public sealed record StoredIdentity(ulong ClusterId, ulong MemberId, IReadOnlyList<InitialMember> Members)
{
    /// <summary>What the cluster began with for this member.</summary>
    public InitialMember Self => Members.First(member => member.Id == MemberId);

    /// <summary>Gets a value that indicates whether this member is a witness. That never changes.</summary>
    public bool IsWitness => Self.IsWitness;

    /// <summary>
    /// Gets a value that indicates whether the member joined a running cluster. Its store then begins empty, and gets everything from the
    /// other members.
    /// </summary>
    public bool HasJoined { get; init; }

    /// <summary>
    /// Gets the revision of a restored state, which the cluster must raise before this member serves clients; otherwise null.
    /// </summary>
    public long? RestoredRevision { get; init; }

    /// <summary>Gets the incarnation; null until a new cluster has begun, and if a release up to 0.3.0 began it.</summary>
    public Incarnation? Incarnation { get; init; }

    /// <summary>Gets the feature number that a release needs to open the directory; 0 if 0.3.0 can.</summary>
    public ulong Features { get; init; }

    /// <summary>Gets the id of the cluster in the peer protocol.</summary>
    public ulong PeerClusterId => Incarnation?.Id ?? ClusterId;
}
