namespace Coordination.Discovery;

/// <summary>What a route declares to the <see cref="HttpGuard"/>.</summary>
internal enum RouteKind
{
    /// <summary>It reads or stores JSON, such as instances and sessions.</summary>
    Records,

    /// <summary>It reads or stores opaque values.</summary>
    Values,

    /// <summary>It keeps a session or a check alive.</summary>
    Renewal,
}
