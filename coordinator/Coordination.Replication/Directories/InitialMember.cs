namespace Coordination.Replication.Directories;

/// <summary>An initial member of a cluster.</summary>
/// <param name="Id">The id.</param>
/// <param name="Name">The name.</param>
/// <param name="PeerUrls">The URLs for other members, in order.</param>
public sealed record InitialMember(ulong Id, string Name, IReadOnlyList<string> PeerUrls)
{
    /// <summary>Gets a value that indicates whether the member votes and stores the log, but has no data.</summary>
    public bool IsWitness { get; init; }
}
