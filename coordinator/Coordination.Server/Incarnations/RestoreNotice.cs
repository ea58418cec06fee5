using Coordination.Replication.Directories;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Incarnations;

/// <summary>What a restored cluster with a leader sends to the members in its backup. Only the built-in CA proves the sender.</summary>
/// <param name="ClusterId">The id of the restored cluster.</param>
/// <param name="Term">The first term of its incarnation.</param>
/// <param name="Replaced">The ids of the members in the backup whose peer URLs now belong to the restored cluster.</param>
internal sealed record RestoreNotice(ulong ClusterId, ulong Term, IReadOnlyList<ulong> Replaced)
{
    public const string Header = "X-Coordination-Restored";

    /// <summary>Reads the value of the header; null if it is invalid.</summary>
    public static RestoreNotice? Parse(string text) =>
        Incarnation.ParseNumbers(text) is [var cluster, var term, .. var replaced] ? new(cluster, term, replaced) : null;

    /// <summary>
    /// Returns a current member that a later incarnation has replaced; null if there is none. A copy on a retired machine names a removed
    /// member, so it cannot stop the original, even if that uses the address again.
    /// </summary>
    public ClusterMember? FindReplaced(Incarnation? own, IEnumerable<ClusterMember> members) =>
        Term > (own?.Term ?? 0) ? members.FirstOrDefault(member => Replaced.Contains(member.Id)) : null;

    public override string ToString() => $"{ClusterId:x}.{Term:x}.{string.Join('.', Replaced.Select(static id => $"{id:x}"))}";
}
