using Coordination.Replication.Directories;

namespace Coordination.Server.Incarnations;

/// <summary>What a member with a leader sends to a disconnected peer: the called URL belongs to its running cluster.</summary>
/// <param name="ClusterId">The cluster id that clients see.</param>
/// <param name="PeerClusterId">The id in the caller's handshake.</param>
/// <param name="Caller">The id of the calling member.</param>
/// <param name="IsServing">Whether the caller has passed the checks of its start.</param>
internal sealed record MemberClaim(ulong ClusterId, ulong PeerClusterId, ulong Caller, bool IsServing = false)
{
    public const string Header = "X-Coordination-Claim";

    /// <summary>Reads the value of the header; null if it is invalid. Later releases can append numbers.</summary>
    public static MemberClaim? Parse(string text) =>
        Incarnation.ParseNumbers(text) is [var cluster, var peerCluster, var caller, .. var rest]
            ? new(cluster, peerCluster, caller, IsServing: rest is [1, ..])
            : null;

    /// <summary>
    /// Returns whether a cluster with a leader must stop. Two clusters from the same flags can both have a majority only if one has added
    /// members. That one continues.
    /// </summary>
    /// <param name="own">The identity of the called member.</param>
    /// <param name="members">The current members of its cluster.</param>
    public bool Outranks(StoredIdentity own, IReadOnlySet<ulong> members) =>
        ClusterId == own.ClusterId && PeerClusterId != own.PeerClusterId && !members.Contains(Caller)
        && own is { HasJoined: false, Incarnation.IsBootstrap: true } && members.SetEquals(own.Members.Select(static one => one.Id));

    /// <summary>Returns whether the caller serves clients in a cluster that would stop because of this restored member.</summary>
    /// <param name="own">The identity of the called member.</param>
    /// <param name="sharesAuthority">Whether the caller has a certificate of its built-in CA.</param>
    public bool Contests(StoredIdentity own, bool sharesAuthority) =>
        IsServing && PeerClusterId != own.PeerClusterId && (ClusterId == own.ClusterId || sharesAuthority);

    public override string ToString() => $"{ClusterId:x}.{PeerClusterId:x}.{Caller:x}.{(IsServing ? 1 : 0)}";
}
