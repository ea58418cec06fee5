using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Partitioning;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>The end of what a backup and its changes contain.</summary>
/// <param name="File">The last file.</param>
/// <param name="Layout">The partitions at the time of the backup.</param>
/// <param name="Revisions">For each partition, the revision up to which all changes are saved.</param>
internal sealed record SavedPosition(BackupFile File, PartitionLayout Layout, IReadOnlyDictionary<uint, long> Revisions);
