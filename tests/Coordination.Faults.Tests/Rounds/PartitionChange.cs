namespace Coordination.Faults.Tests.Rounds;

/// <summary>The change of the partitions during a fault.</summary>
public enum PartitionChange
{
    /// <summary>No change.</summary>
    None,

    /// <summary>The movable keys move to a new partition.</summary>
    Move,

    /// <summary>Replicas of the movable keys' partition move to members without one.</summary>
    Relocate,

    /// <summary>The movable keys are deleted and their partition is dropped.</summary>
    Drop,

    /// <summary>The partition of the movable keys is joined, while clients write them.</summary>
    Join,
}
