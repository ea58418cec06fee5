using System.Net;

namespace Coordination.Benchmarks.Proxies;

/// <summary>A service behind the proxies. Requests for <c>/NAME/...</c> are forwarded to its instances without the prefix.</summary>
internal sealed record ProxiedService(string Name, IReadOnlyList<IPEndPoint> Instances)
{
    /// <summary>Gets a value that indicates whether peers use health checks, short timeouts and least-connections balancing.</summary>
    public bool IsTuned { get; init; }
}
