namespace Coordination.Formats;

/// <summary>The role that lets a user who may read all keys also take snapshots, which otherwise needs the role root.</summary>
internal static class BackupRole
{
    public const string Name = "coordination:backup";
}
