using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;

namespace Coordination.AspNetCore;

/// <summary>
/// Lets the application's global limiter count a request once. ASP.NET Core first tries it and the endpoint's limiter without waiting, and
/// then asks both again. A shared limit always needs the second round, so the first one is skipped for endpoints that have a policy.
/// </summary>
internal sealed class GlobalLimiterGuard(PartitionedRateLimiter<HttpContext> global) : PartitionedRateLimiter<HttpContext>
{
    /// <inheritdoc/>
    public override RateLimiterStatistics? GetStatistics(HttpContext resource) => global.GetStatistics(resource);

    /// <inheritdoc/>
    protected override RateLimitLease AttemptAcquireCore(HttpContext resource, int permitCount) =>
        resource.GetEndpoint()?.Metadata.GetMetadata<EnableRateLimitingAttribute>() is null
            ? global.AttemptAcquire(resource, permitCount)
            : WindowLease.NotCounted;

    /// <inheritdoc/>
    protected override ValueTask<RateLimitLease> AcquireAsyncCore(
        HttpContext resource, int permitCount, CancellationToken cancellationToken) =>
        global.AcquireAsync(resource, permitCount, cancellationToken);
}
