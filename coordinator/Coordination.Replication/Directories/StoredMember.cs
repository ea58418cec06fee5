namespace Coordination.Replication.Directories;

/// <summary>What the data directory of a stopped member contains.</summary>
/// <param name="Identity">The identity of the member.</param>
/// <param name="Voters">The ids of the voters of the cluster, as far as this member knows them.</param>
/// <param name="Logs">The end of the log of each partition that has data here.</param>
/// <param name="DamagedEntries">The number of entries that the member cannot apply, and does not skip.</param>
/// <param name="FreeBytes">The free space of its disk.</param>
public sealed record StoredMember(
    StoredIdentity Identity, IReadOnlyList<ulong> Voters, IReadOnlyDictionary<uint, LogEnd> Logs, int DamagedEntries, long FreeBytes)
{
    /// <summary>Gets a value that indicates whether it has the file <see cref="DataFolders.SecondCluster"/>.</summary>
    public bool IsRejected { get; init; }
}
