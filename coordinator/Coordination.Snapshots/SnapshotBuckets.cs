namespace Coordination.Snapshots;

/// <summary>The names of etcd's buckets and of the entries in them.</summary>
internal static class SnapshotBuckets
{
    public const string Alarms = "alarm";
    public const string Access = "auth";
    public const string Roles = "authRoles";
    public const string Users = "authUsers";
    public const string Keys = "key";
    public const string Leases = "lease";
    public const string Members = "members";
    public const string Metadata = "meta";

    public static ReadOnlySpan<byte> AccessEnabled => "authEnabled"u8;

    public static ReadOnlySpan<byte> AccessRevision => "authRevision"u8;

    public static ReadOnlySpan<byte> AppliedIndex => "consistent_index"u8;

    public static ReadOnlySpan<byte> FinishedCompaction => "finishedCompactRev"u8;

    /// <summary>Gets the mark of a cluster with partitions whose keys have their own create revisions. etcd ignores it.</summary>
    public static ReadOnlySpan<byte> KeptCreateRevisions => "keptCreateRevisions"u8;

    public static ReadOnlySpan<byte> ScheduledCompaction => "scheduledCompactRev"u8;

    public static ReadOnlySpan<byte> StorageVersion => "storageVersion"u8;
}
