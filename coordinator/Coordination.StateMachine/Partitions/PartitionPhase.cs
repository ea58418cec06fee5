namespace Coordination.StateMachine.Partitions;

/// <summary>The phase of a partition. The numbers are stored.</summary>
public enum PartitionPhase : byte
{
    /// <summary>The partition serves client requests for its keys.</summary>
    Serving = 0,

    /// <summary>The partition receives its keys from another partition, and rejects client requests.</summary>
    Receiving = 1,

    /// <summary>The partition rejects client requests permanently. Its prefix and any keys return to the surrounding one.</summary>
    Retired = 2,
}
