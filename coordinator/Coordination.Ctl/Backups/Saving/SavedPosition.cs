using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.V1;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>The end of what a backup and its changes contain.</summary>
/// <param name="File">The last file.</param>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Layout">The partitions at the time of the backup.</param>
/// <param name="Revisions">For each partition, the revision up to which all changes are saved.</param>
/// <param name="Trial">The keys of the restored backup, on which all its changes were replayed.</param>
/// <param name="Trust">The built-in CA and the revision of the users before the backup; null without that CA.</param>
internal sealed record SavedPosition(
    BackupFile File, ulong Cluster, PartitionLayout Layout, IReadOnlyDictionary<uint, long> Revisions, ChangeReplay Trial,
    GetAuthorityResponse? Trust)
{
    /// <summary>Gets the reason why no more changes can follow; null if they can.</summary>
    public string? Gap { get; init; }
}
