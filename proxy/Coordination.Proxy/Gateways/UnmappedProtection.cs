using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>Closes a protected route in an application that calls only <c>MapReverseProxy</c>, which checks no access rules.</summary>
internal sealed class UnmappedProtection(GatewayRoutes gateway) : RequestTransform
{
    /// <inheritdoc/>
    public override ValueTask ApplyAsync(RequestTransformContext context) => gateway.IsProxyMapped
        ? ValueTask.CompletedTask
        : throw new InvalidOperationException("This service has access rules. Call MapCoordinationProxy, which enforces them.");
}
