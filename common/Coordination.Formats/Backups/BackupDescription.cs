namespace Coordination.Formats;

/// <summary>A backup that was restored and compared with its cluster.</summary>
/// <param name="Time">The moment of its state, which also identifies it.</param>
/// <param name="Revision">The revision of the restored store.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="Bytes">The size of the snapshot.</param>
/// <param name="Encrypted">Whether its files are encrypted.</param>
/// <param name="Place">The folder or bucket.</param>
/// <param name="Host">The machine that made it.</param>
/// <param name="Origin">Its cluster; null in the files of earlier releases.</param>
/// <param name="Authority">The fingerprint of the built-in CA that the backup contains; null if it contains none.</param>
internal sealed record BackupDescription(
    DateTime Time, long Revision, long Keys, long Bytes, bool Encrypted, string Place, string Host, BackupOrigin? Origin = null,
    string? Authority = null);

/// <summary>What identifies the cluster of a backup and its history.</summary>
/// <param name="Cluster">The id of the cluster, in hexadecimal digits.</param>
/// <param name="Revision">The greatest revision of its partitions. Creating, joining and dropping partitions never lowers it.</param>
/// <param name="KnewBackups">Whether the cluster had a record of an earlier backup.</param>
internal sealed record BackupOrigin(string Cluster, long Revision, bool KnewBackups);
