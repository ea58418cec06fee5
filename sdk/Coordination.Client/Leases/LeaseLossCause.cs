namespace Coordination.Client;

/// <summary>The reason why a lease session ended.</summary>
public enum LeaseLossCause
{
    /// <summary>The session has not ended.</summary>
    None = 0,

    /// <summary>No renewal succeeded in time: the server may let the lease expire.</summary>
    NotRenewedInTime = 1,

    /// <summary>The lease no longer exists on the server: it expired or was revoked.</summary>
    GoneAtServer = 2,

    /// <summary>The session or its client was disposed.</summary>
    Disposed = 3,

    /// <summary>The store was restored, so the lease can have outdated keys. Only the sessions of recipes end for this reason.</summary>
    StoreRestored = 4,

    /// <summary>The key of a lock, a leader or a job is gone. Only the sessions of recipes end for this reason.</summary>
    KeyRemoved = 5,
}
