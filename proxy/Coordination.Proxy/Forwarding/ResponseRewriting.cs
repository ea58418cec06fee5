using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;
using Yarp.ReverseProxy.Transforms.Builder;

namespace Coordination.Proxy;

/// <summary>The transform of a route that reverses its changes of host and path in redirects and cookies. Any thread.</summary>
internal sealed class ResponseRewriting : ITransformFactory
{
    private const string Key = "RewriteResponse";

    private static readonly string[] UrlHeaders = [HeaderNames.Location, HeaderNames.ContentLocation];

    /// <summary>Adds the transform to a route.</summary>
    /// <param name="route">The route.</param>
    /// <param name="removedPrefix">The prefix that the route removes from paths; empty for none.</param>
    public static RouteConfig AddTo(RouteConfig route, string removedPrefix) => route.WithTransform(values => values[Key] = removedPrefix);

    /// <inheritdoc/>
    public bool Validate(TransformRouteValidationContext context, IReadOnlyDictionary<string, string> transformValues) =>
        transformValues.ContainsKey(Key);

    /// <inheritdoc/>
    public bool Build(TransformBuilderContext context, IReadOnlyDictionary<string, string> transformValues)
    {
        if (!transformValues.TryGetValue(Key, out var prefix))
        {
            return false;
        }

        context.AddResponseTransform(response =>
        {
            Rewrite(response, prefix);
            return ValueTask.CompletedTask;
        });
        return true;
    }

    private static void Rewrite(ResponseTransformContext context, string removedPrefix)
    {
        var headers = context.HttpContext.Response.Headers;
        if ((headers.Location.Count == 0 && headers.ContentLocation.Count == 0 && headers.SetCookie.Count == 0)
            || context.ProxyResponse?.RequestMessage is not { RequestUri: { } instance } forwarded)
        {
            return;
        }

        // Routes ignore the case of letters, but the paths of cookies do not. So the prefix is spelled as in the request.
        var request = context.HttpContext.Request;
        request.Path.StartsWithSegments(new PathString(removedPrefix), out var matched, out _);
        var urls = new PublicUrls(
            request.PathBase.Add(matched).ToUriComponent(), instance, forwarded.Headers.Host, InstancePathBase.Of(forwarded))
        {
            IsPrefixHidden = !forwarded.Headers.NonValidated.Contains(ForwardedTransform.Prefix),
        };
        foreach (var name in UrlHeaders)
        {
            headers[name] = Map(headers[name], urls.RewriteUrl);
        }

        var kept = context.HttpContext.Features.Get<AuthenticationCookies>();
        headers.SetCookie = Map(headers.SetCookie, cookie => kept?.Contains(cookie) is true ? cookie : urls.RewriteCookie(cookie));
    }

    private static StringValues Map(StringValues values, Func<string, string> rewrite) => new([.. values.OfType<string>().Select(rewrite)]);
}
