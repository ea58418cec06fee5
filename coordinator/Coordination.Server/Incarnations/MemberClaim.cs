using Coordination.Replication.Directories;

namespace Coordination.Server.Incarnations;

/// <summary>What a member with a leader sends to a disconnected peer: the called URL belongs to its running cluster.</summary>
/// <param name="ClusterId">The cluster id that clients see.</param>
/// <param name="PeerClusterId">The id in the caller's handshake.</param>
/// <param name="Caller">The id of the calling member.</param>
internal sealed record MemberClaim(ulong ClusterId, ulong PeerClusterId, ulong Caller)
{
    public const string Header = "X-Coordination-Claim";

    /// <summary>Reads the value of the header; null if it is invalid. Later releases can append numbers.</summary>
    public static MemberClaim? Parse(string text) =>
        Incarnation.ParseNumbers(text) is [var cluster, var peerCluster, var caller, ..] ? new(cluster, peerCluster, caller) : null;

    /// <summary>
    /// Returns whether a cluster with a leader must stop. Two clusters from the same flags can both have a majority only if one has added
    /// members. That one continues.
    /// </summary>
    /// <param name="own">The identity of the called member.</param>
    /// <param name="members">The current members of its cluster.</param>
    public bool Outranks(StoredIdentity own, IReadOnlySet<ulong> members) =>
        ClusterId == own.ClusterId && PeerClusterId != own.PeerClusterId && !members.Contains(Caller)
        && own is { HasJoined: false, Incarnation.IsBootstrap: true } && members.SetEquals(own.Members.Select(static one => one.Id));

    public override string ToString() => $"{ClusterId:x}.{PeerClusterId:x}.{Caller:x}";
}
