namespace Coordination.Ctl.Backups.Files;

/// <summary>The content of a file of a backup.</summary>
internal enum BackupFileKind
{
    /// <summary>The whole cluster, in etcd's format.</summary>
    Snapshot,

    /// <summary>A <see cref="BackupDescription"/>. It is written last, and only for a backup that has passed the comparison.</summary>
    Description,

    /// <summary>A <see cref="ChangeFile"/>.</summary>
    Changes,

    /// <summary>The reason why the changes of a backup end, or why no backup follows it. Only people read it.</summary>
    Gap,

    /// <summary>An <see cref="AuthorityFile"/>.</summary>
    Authority,

    /// <summary>The rest of an interrupted upload.</summary>
    Unfinished,
}
