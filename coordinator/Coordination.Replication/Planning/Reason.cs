namespace Coordination.Replication.Planning;

/// <summary>What speaks against a member, from the most to the least important. <see cref="LeaderChoice"/> ranks in this order.</summary>
public enum Reason
{
    /// <summary>It does not respond.</summary>
    Unreachable,

    /// <summary>It is stopping, or loses its vote.</summary>
    Leaving,

    /// <summary>Its disk is much slower than those of a majority.</summary>
    StalledDisk,

    /// <summary>It lacks entries, or the links to win an election.</summary>
    Behind,

    /// <summary>Its disk is full.</summary>
    FullDisk,

    /// <summary>It reaches no majority with working disks.</summary>
    NoMajority,

    /// <summary>It had a stall a short time ago, or would lose members that the leader serves.</summary>
    Unproven,

    /// <summary>It does not reach all members.</summary>
    CutLink,

    /// <summary>Its links do not carry the data in time.</summary>
    SlowLink,

    /// <summary>The partition map or the zone for leaders prefers another member.</summary>
    NotPreferred,
}
