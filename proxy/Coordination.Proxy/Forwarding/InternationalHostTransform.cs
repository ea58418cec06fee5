using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>
/// Removes the client's <c>Host</c> header if it is an international name, unless the route keeps it. YARP only removes other names,
/// because it compares the header with its decoded form. Any thread.
/// </summary>
/// <param name="transforms">All transforms of the route, including those that an application adds later.</param>
internal sealed class InternationalHostTransform(IList<RequestTransform> transforms) : RequestTransform
{
    /// <inheritdoc/>
    public override ValueTask ApplyAsync(RequestTransformContext context)
    {
        var request = context.HttpContext.Request;
        if (request.Headers.Host.ToString().Contains("--", StringComparison.Ordinal)
            && request.Headers.Host != request.Host.Value && !transforms.Contains(RequestHeaderOriginalHostTransform.OriginalHost))
        {
            RemoveHeader(context, HeaderNames.Host);
        }

        return ValueTask.CompletedTask;
    }
}
