namespace Coordination.Proxy;

/// <summary>The result of mirroring a request.</summary>
internal enum MirrorOutcome
{
    /// <summary>An instance responded, with any status.</summary>
    Answered = 0,

    /// <summary>No instance responded.</summary>
    Failed = 1,

    /// <summary>The target service has no available instance.</summary>
    NoInstance = 2,

    /// <summary>Too many copies were pending.</summary>
    Busy = 3,

    /// <summary>The body exceeds the limit.</summary>
    TooLarge = 4,

    /// <summary>The original request ended before it could be copied.</summary>
    Incomplete = 5,

    /// <summary>The target is a protected service, and the original request has passed no access rules.</summary>
    Protected = 6,
}
