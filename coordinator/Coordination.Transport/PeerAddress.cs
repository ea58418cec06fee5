namespace Coordination.Transport;

/// <summary>The URLs that a member sends with its pings, for peers whose list of members is outdated.</summary>
/// <param name="Urls">The member's peer URLs.</param>
/// <param name="Version">The version of the cluster's metadata in which the member has read them.</param>
public sealed record PeerAddress(IReadOnlyList<string> Urls, long Version);
