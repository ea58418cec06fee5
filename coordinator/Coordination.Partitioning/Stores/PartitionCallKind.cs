namespace Coordination.Partitioning.Stores;

/// <summary>What one member asks another about a partition. The numbers are part of the peer protocol.</summary>
internal enum PartitionCallKind : byte
{
    /// <summary>A range.</summary>
    Range = 1,

    /// <summary>A put.</summary>
    Put = 2,

    /// <summary>A deletion.</summary>
    DeleteRange = 3,

    /// <summary>A transaction.</summary>
    Txn = 4,

    /// <summary>A command of the state machine.</summary>
    Command = 5,

    /// <summary>The keys of a lease.</summary>
    LeaseKeys = 6,

    /// <summary>How far a new partition is with taking over its keys.</summary>
    MoveProgress = 7,

    /// <summary>One of the other calls, with the user who sent it. Only used while access control is enabled.</summary>
    ForCaller = 8,

    /// <summary>The status of the replica.</summary>
    ReplicaReport = 9,

    /// <summary>A transfer of leadership from the replica to another member.</summary>
    TransferLeadership = 10,

    /// <summary>The hash of the history at a revision.</summary>
    Hash = 11,

    /// <summary>Entries of the member's audit log. Concerns no partition.</summary>
    AuditEntries = 12,

    /// <summary>The active alarms of the partition, and its revision.</summary>
    Alarms = 13,

    /// <summary>The last entry of the replica's log.</summary>
    LogEnd = 14,

    /// <summary>
    /// A range at a revision, like <see cref="Range"/>, but the replica limits the size of the response.
    /// </summary>
    Part = 15,

    /// <summary>How the clients of the member use the keys of a prefix. Concerns no partition.</summary>
    MemberUse = 16,

    /// <summary>A client has compacted partition 0, and the partitions that the member leads follow.</summary>
    FollowCompaction = 17,

    /// <summary>The size of the keys of a prefix, and the member's disk space. The member needs no replica.</summary>
    MoveSpace = 18,

    /// <summary>Whether the member is connected to a third member. Concerns no partition.</summary>
    Connection = 19,

    /// <summary>What applications use on the member. Concerns no partition.</summary>
    ApplicationUsage = 20,

    /// <summary>A part of the member's timelines. Concerns no partition.</summary>
    Timelines = 21,
}
