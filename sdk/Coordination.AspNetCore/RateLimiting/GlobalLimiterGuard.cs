using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;

namespace Coordination.AspNetCore;

/// <summary>
/// Prevents the global limiter from counting a request twice. ASP.NET Core tries both limiters synchronously, and then both again
/// asynchronously. A shared limiter always needs the second attempt, so this class skips the first one for endpoints with a policy.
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
