namespace Coordination.Server.Elastic;

/// <summary>The state of a member, as observed by the leader.</summary>
/// <param name="Id">The member's id.</param>
/// <param name="Address">Its peer URL.</param>
internal sealed record Seat(ulong Id, string Address)
{
    public ProcessPlace Place { get; init; } = ProcessPlace.Unknown;

    public bool IsLeader { get; init; }

    public bool IsLearner { get; init; }

    /// <summary>Gets a value that indicates whether the member has copied the data and has served.</summary>
    public bool HasStarted { get; init; } = true;

    /// <summary>Gets a value that indicates whether the member votes. That begins a moment after its promotion.</summary>
    public bool HasVote { get; init; } = true;

    /// <summary>
    /// Gets a value that indicates whether the member is being removed, and its replicas are still moving to other members.
    /// </summary>
    public bool IsDraining { get; init; }

    /// <summary>
    /// Gets a value that indicates whether a partition needs this member for its majority, not counting members that are leaving.
    /// </summary>
    public bool IsNeeded { get; init; }

    /// <summary>
    /// Gets the time since the member stopped responding or storing entries; null if it works. The time of a new member counts only
    /// while its process does not report.
    /// </summary>
    public TimeSpan? Silence { get; init; }

    /// <summary>Gets a value that indicates whether the leader has a connection to the member's peer port.</summary>
    public bool IsConnected { get; init; } = true;

    /// <summary>Gets the total time without that connection. A link that breaks again and again adds to it.</summary>
    public TimeSpan TimeDisconnected { get; init; }

    /// <summary>Gets the state of the process at the member's address.</summary>
    public ProcessState State { get; init; } = ProcessState.Member;

    /// <summary>Gets the time for which the process has had its state.</summary>
    public TimeSpan StateDuration { get; init; }

    /// <summary>Gets a value that indicates whether the member responds, and is not about to stop.</summary>
    public bool IsPresent => Silence is null && State != ProcessState.Stopped;

    /// <summary>Gets a value that indicates whether a process without data has the address of this member.</summary>
    public bool HasLostData => HasStarted && Silence is not null && State == ProcessState.Standby;
}
