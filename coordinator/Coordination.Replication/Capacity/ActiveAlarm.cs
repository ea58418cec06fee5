namespace Coordination.Replication.Capacity;

/// <summary>An alarm NOSPACE, as one member sees it.</summary>
/// <param name="IsOwn">Whether it is the alarm of this member.</param>
/// <param name="IsManual">Whether a client has activated it.</param>
/// <param name="IsMemberRemoved">Whether its member has left the partition.</param>
/// <param name="IsMemberAbsent">Whether its member has been down, left behind or crashing for longer than a restart takes.</param>
public readonly record struct ActiveAlarm(bool IsOwn, bool IsManual, bool IsMemberRemoved, bool IsMemberAbsent);

/// <summary>The reason why an alarm ends.</summary>
public enum AlarmEnd
{
    /// <summary>The alarm stays.</summary>
    None,

    /// <summary>Its member has space again.</summary>
    HasSpace,

    /// <summary>Its member has left the partition, and the leader has space.</summary>
    MemberRemoved,

    /// <summary>Its member is absent, and the leader has space.</summary>
    MemberAbsent,
}
