namespace Coordination.Client;

/// <summary>The reason why an operation failed.</summary>
public enum CoordinationError
{
    /// <summary>The server failed for another reason; see the message.</summary>
    Failed = 0,

    /// <summary>The request is invalid: it has no key, changes a key twice, or is too large.</summary>
    InvalidRequest = 1,

    /// <summary>The requested revision has been compacted.</summary>
    Compacted = 2,

    /// <summary>The requested revision does not exist yet.</summary>
    FutureRevision = 3,

    /// <summary>The lease does not exist: it expired, was revoked or was never granted.</summary>
    LeaseNotFound = 4,

    /// <summary>A lease with that id already exists.</summary>
    LeaseExists = 5,

    /// <summary>The store is full, or the application has used up a budget. The message says what to do.</summary>
    QuotaExceeded = 6,

    /// <summary>The user lacks the permission.</summary>
    PermissionDenied = 7,

    /// <summary>The server requires a user, or rejected the password or token.</summary>
    Unauthenticated = 8,

    /// <summary>The server does not support the operation, or not in its current state.</summary>
    NotSupported = 9,

    /// <summary>No server could serve the operation before the timeout. Nothing was changed.</summary>
    Unavailable = 10,

    /// <summary>
    /// The connection broke or the timeout passed before the response to a write. It may have been applied, or may still be.
    /// </summary>
    OutcomeUnknown = 11,
}
