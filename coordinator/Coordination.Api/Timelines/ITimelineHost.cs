namespace Coordination.Api.Timelines;

/// <summary>What the keeper needs to know about its member. Thread-safe.</summary>
internal interface ITimelineHost
{
    /// <summary>Gets a value that indicates whether the log shows which leases have expired.</summary>
    bool MarksLeaseEnds { get; }

    string GetMemberName(ulong member);

    /// <summary>Returns the application that a user is a credential of; null for none.</summary>
    string? FindApplication(string user);

    /// <summary>Returns the application that owns a lease; null for none.</summary>
    string? FindLeaseOwner(long lease);

    /// <summary>Returns whether a user may read a timeline. An anonymous caller has an empty user name.</summary>
    bool CanRead(string user, string name);

    /// <summary>Returns the disk space that is left for the writes of clients.</summary>
    long ReadUsableDiskBytes();
}
