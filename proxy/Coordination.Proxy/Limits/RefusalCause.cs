namespace Coordination.Proxy;

/// <summary>Why the proxy rejected a request.</summary>
internal enum RefusalCause
{
    /// <summary>The rate limit.</summary>
    Rate = 0,

    /// <summary>The limit of pending requests to the service, or to each of its instances.</summary>
    Concurrency = 1,

    /// <summary>The circuits of all instances are open.</summary>
    Breaker = 2,

    /// <summary>The access rules of the route.</summary>
    Access = 3,

    /// <summary>The access rules could not be checked.</summary>
    AccessUnavailable = 4,
}
