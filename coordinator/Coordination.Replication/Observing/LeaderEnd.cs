namespace Coordination.Replication.Observing;

/// <summary>Why a member has stopped leading a partition.</summary>
public enum LeaderEnd
{
    /// <summary>This replica has not seen the cause.</summary>
    Unknown,

    /// <summary>It had no contact with a majority for an election timeout.</summary>
    TimedOut,

    /// <summary>Its process has ended.</summary>
    Gone,

    /// <summary>It has transferred the leadership.</summary>
    Transferred,
}
