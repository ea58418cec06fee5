namespace Coordination.Ctl.Backups.Files;

/// <summary>A backup that was restored and compared with its cluster.</summary>
/// <param name="Time">The moment of its state, which also identifies it.</param>
/// <param name="Revision">The revision of the restored store.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="Bytes">The size of the snapshot.</param>
/// <param name="Encrypted">Whether its files are encrypted.</param>
/// <param name="Place">The folder or bucket.</param>
/// <param name="Host">The machine that made it.</param>
internal sealed record BackupDescription(DateTime Time, long Revision, long Keys, long Bytes, bool Encrypted, string Place, string Host);
