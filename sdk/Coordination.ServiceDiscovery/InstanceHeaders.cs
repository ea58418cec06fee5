namespace Coordination.ServiceDiscovery;

/// <summary>
/// Request headers that select among the instances of a service. They also work where a library creates the requests, as in SignalR's
/// options and gRPC's metadata. Do not forward them from untrusted clients.
/// </summary>
/// <example><code>
/// request.Headers.Add(InstanceHeaders.Key, customerId);
/// </code></example>
public static class InstanceHeaders
{
    /// <summary>Selects the instance with this id, whatever its weight. The request fails if it is missing or critical.</summary>
    public const string Id = "X-Coordination-Instance-Id";

    /// <summary>Selects the instances with this tag. The request fails if none is usable.</summary>
    public const string Tag = "X-Coordination-Instance-Tag";

    /// <summary>Sends requests with the same value to the same instance while it is available.</summary>
    public const string Key = "X-Coordination-Instance-Key";
}
