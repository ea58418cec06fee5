namespace Coordination.Replication.Health;

/// <summary>Why requests for a replica should go to other members.</summary>
internal enum BypassCause
{
    /// <summary>The replica serves them.</summary>
    None,

    /// <summary>The member's disk is much slower than those of a majority.</summary>
    Stall,

    /// <summary>The member's disk is full, and those of a majority are not.</summary>
    Space,
}
