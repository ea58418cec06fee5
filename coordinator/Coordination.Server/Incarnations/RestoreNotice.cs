using Coordination.Replication.Directories;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Incarnations;

/// <summary>What a restored cluster with a leader sends to the members in its backup. Only the built-in CA proves the sender.</summary>
/// <param name="ClusterId">The id of the restored cluster.</param>
/// <param name="Term">The first term of its incarnation.</param>
/// <param name="PeerUrls">The former peer URLs that now belong to its members.</param>
internal sealed record RestoreNotice(ulong ClusterId, ulong Term, IReadOnlyList<string> PeerUrls)
{
    public const string Header = "X-Coordination-Restored";

    /// <summary>Reads the value of the header; null if it is invalid. Later releases can append numbers.</summary>
    public static RestoreNotice? Parse(string text) =>
        text.Split(' ') is [var numbers, .. var urls] && Incarnation.ParseNumbers(numbers) is [var cluster, var term, ..]
            ? new(cluster, term, Array.ConvertAll(urls, Uri.UnescapeDataString))
            : null;

    /// <summary>
    /// Returns the URL at which the sender has replaced a member of an earlier incarnation; null if there is none. A copy at other
    /// addresses, such as a test of a backup, must not stop the original.
    /// </summary>
    public string? FindReplacedUrl(Incarnation? own, IEnumerable<ClusterMember> members) =>
        Term > (own?.Term ?? 0) ? members.SelectMany(static member => member.PeerUrls).Intersect(PeerUrls).FirstOrDefault() : null;

    public override string ToString() => $"{ClusterId:x}.{Term:x} {string.Join(' ', PeerUrls.Select(Uri.EscapeDataString))}";
}
