namespace Coordination.Partitioning.Memory;

/// <summary>The value of a call. A member under pressure sheds the lowest first.</summary>
internal enum Priority
{
    /// <summary>Lists, scans and diagnostics.</summary>
    Bulk = -1,

    /// <summary>Reads, writes and watches.</summary>
    Normal,

    /// <summary>Locks, elections, the leases that they need, and the operator.</summary>
    High,

    /// <summary>Renewals, sessions and probes. If they are late, a client loses its locks, or the member is restarted.</summary>
    Urgent,
}
