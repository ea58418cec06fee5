using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>Adds changes of headers to YARP's routes.</summary>
internal static class HeaderTransforms
{
    /// <summary>Only the document's values may be decrypted. Otherwise any instance could have the proxy send it any secret.</summary>
    public static RouteConfig OnRequestsOf(this HeaderChanges changes, RouteConfig route, bool decrypts)
    {
        route = changes.Remove.Aggregate(route, (changed, name) => changed.WithTransformRequestHeaderRemove(name));
        route = changes.Set.Aggregate(route, (changed, header) => Add(changed, header.Key, header.Value, append: false));
        return changes.Append.Aggregate(route, (changed, header) => Add(changed, header.Key, header.Value, append: true));

        RouteConfig Add(RouteConfig changed, string name, string value, bool append) => decrypts && SecretKeys.IsEncrypted(value)
            ? SecretHeaders.AddTo(append ? changed : changed.WithTransformRequestHeaderRemove(name), name, value)
            : changed.WithTransformRequestHeader(name, value, append);
    }

    /// <summary>Applies to error responses as well.</summary>
    public static RouteConfig OnResponsesOf(this HeaderChanges changes, RouteConfig route)
    {
        route = changes.Remove.Aggregate(
            route, (changed, name) => changed.WithTransformResponseHeaderRemove(name, ResponseCondition.Always));
        route = changes.Set.Aggregate(
            route,
            (changed, header) => changed.WithTransformResponseHeader(header.Key, header.Value, append: false, ResponseCondition.Always));
        return changes.Append.Aggregate(
            route,
            (changed, header) => changed.WithTransformResponseHeader(header.Key, header.Value, append: true, ResponseCondition.Always));
    }
}
