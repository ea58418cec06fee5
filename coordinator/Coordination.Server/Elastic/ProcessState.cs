namespace Coordination.Server.Elastic;

/// <summary>The state that a process with a data directory reports to the members. The names are part of the protocol.</summary>
internal enum ProcessState
{
    /// <summary>There is no recent report.</summary>
    Unknown,

    /// <summary>The process has no data, and can become a member.</summary>
    Standby,

    /// <summary>The process starts its node.</summary>
    Starting,

    /// <summary>The node of the process runs.</summary>
    Member,

    /// <summary>The process wants to stop, and waits until the cluster does not need it.</summary>
    Leaving,

    /// <summary>The process can end at any time, or has ended.</summary>
    Stopped,
}
