using System.Net;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Transforms.Builder;

namespace Coordination.Proxy;

/// <summary>Adds <see cref="ForwardedTransform"/> and <see cref="InternationalHostTransform"/> to the proxy's routes.</summary>
internal sealed class ForwardedHeaders(IOptions<CoordinationProxyOptions> options, GatewayRoutes gateway) : ITransformProvider
{
    private const string RemovedPrefix = "PathRemovePrefix";

    private readonly IPNetwork[] _trusted = [.. options.Value.TrustedProxies];

    /// <inheritdoc/>
    public void ValidateRoute(TransformRouteValidationContext context)
    {
    }

    /// <inheritdoc/>
    public void ValidateCluster(TransformClusterValidationContext context)
    {
    }

    /// <inheritdoc/>
    public void Apply(TransformBuilderContext context)
    {
        if (gateway.Owns(context.Route))
        {
            return;
        }

        var isProtected = RoutePolicy.Of(context.Route).Protection is not null;
        if (isProtected)
        {
            context.RequestTransforms.Add(new UnmappedProtection(gateway));
        }

        var prefix = (context.Route.Transforms ?? [])
            .Select(transform => transform.GetValueOrDefault(RemovedPrefix))
            .FirstOrDefault(removed => removed is not null);
        context.UseDefaultForwarders = false;

        // First, so that header changes of the route apply to these headers as well.
        context.RequestTransforms.Insert(0, new ForwardedTransform(_trusted, prefix, isProtected));
        context.RequestTransforms.Insert(0, new InternationalHostTransform(context.RequestTransforms));
    }
}
