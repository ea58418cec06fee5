using Coordination.Partitioning.Changes;
using Coordination.Replication.Planning;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>What the leader of partition 0 knows when it applies a rule.</summary>
/// <param name="Metadata">The cluster's metadata, with the partition map.</param>
/// <param name="Members">The members in it, with their zones.</param>
/// <param name="Group">Their links, disks, space and progress.</param>
/// <param name="Presence">For how long they have responded to this leader, or have not.</param>
internal sealed record Observation(
    MetadataSnapshot Metadata, IReadOnlyList<ClusterMember> Members, GroupView Group, MemberPresence Presence);

/// <summary>A reason for the <see cref="ClusterDirector"/> to change the wanted members or replicas.</summary>
internal interface IDirectorRule
{
    /// <summary>Gets the pause between two runs.</summary>
    TimeSpan Interval { get; }

    /// <summary>Returns false if the rule has nothing to do until the metadata change.</summary>
    bool IsNeeded(MetadataSnapshot known);

    /// <summary>Writes the next change to the metadata, if one is due.</summary>
    Task RunAsync(Observation seen, CancellationToken stopping);

    /// <summary>Forgets earlier observations, because the leader has changed, or no rule is needed.</summary>
    void Reset();
}
