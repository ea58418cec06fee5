using Coordination.Partitioning.Members;
using Coordination.Server.Elastic;
using Coordination.Server.Incarnations;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>The answer of a member that was asked for the members of its cluster.</summary>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="Members">The members.</param>
/// <param name="Problem">Why the member did not return a list; null for a valid answer.</param>
internal sealed record MemberList(ulong ClusterId, IReadOnlyList<ClusterMember> Members, string? Problem = null)
{
    /// <summary>Gets a value that indicates whether the list has all changes that were acknowledged before the request.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>Gets the ids of members without client URLs whose votes or acknowledgements the responding member has received.</summary>
    public IReadOnlyList<ulong> Participants { get; init; } = [];

    /// <summary>Gets the incarnation of the responding member, which a response without a list can have too; null for none.</summary>
    public IncarnationReport? Report { get; init; }

    /// <summary>Gets the responding member, which a response without a list can have too; null if it does not identify itself.</summary>
    public MemberLocation? Responder { get; init; }

    /// <summary>Gets the vote of a responding member that is empty and waits for the other initial members; otherwise null.</summary>
    public BootstrapVote? Vote { get; init; }

    /// <summary>Returns whether a member has run before. It votes a moment before it publishes its client URLs, so both count.</summary>
    public bool HasRun(ulong member) => Participants.Contains(member) || Members.Any(known => known.Id == member && known.HasStarted);
}
