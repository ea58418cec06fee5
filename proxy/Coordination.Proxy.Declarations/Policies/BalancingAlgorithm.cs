namespace Coordination.Proxy;

/// <summary>How an instance is chosen. All algorithms respect weights.</summary>
internal enum BalancingAlgorithm
{
    /// <summary>Of two random instances, the one with fewer pending requests.</summary>
    PowerOfTwo = 0,

    /// <summary>In rotation.</summary>
    RoundRobin = 1,

    /// <summary>The instance with the fewest pending requests.</summary>
    LeastRequests = 2,

    /// <summary>A random instance.</summary>
    Random = 3,

    /// <summary>The same instance for requests with the same key, while it is available.</summary>
    Hash = 4,

    /// <summary>By weight, but avoiding instances that are clearly slower, busier or failing. The default.</summary>
    Adaptive = 5,
}
