namespace Coordination.Replication.Capacity;

/// <summary>The reason for a refusal, an alarm or a compaction.</summary>
public enum SpaceReason
{
    /// <summary>There is enough space.</summary>
    None,

    /// <summary>The quota of the partition.</summary>
    Quota,

    /// <summary>The memory for the states of all partitions.</summary>
    Memory,

    /// <summary>The disk.</summary>
    Disk,

    /// <summary>A client has activated the alarm, or a member has no memory left in its reserve.</summary>
    ClosedReserve,
}
