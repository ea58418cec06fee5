namespace Coordination.Proxy;

/// <summary>What happened to a client's connection.</summary>
internal enum RelayOutcome
{
    /// <summary>A target accepted the connection.</summary>
    Connected,

    /// <summary>No target accepted the connection.</summary>
    NoTarget,

    /// <summary>The proxy has reached its limit of open files.</summary>
    LimitReached,
}
