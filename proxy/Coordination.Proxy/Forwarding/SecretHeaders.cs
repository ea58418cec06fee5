using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;
using Yarp.ReverseProxy.Transforms.Builder;

namespace Coordination.Proxy;

/// <summary>Adds request headers whose values are encrypted in the document. Each request uses the current key file. Any thread.</summary>
internal sealed class SecretHeaders(AcmeFiles? files = null) : ITransformFactory
{
    private const string NameKey = "SecretHeader";
    private const string ValueKey = "Encrypted";

    /// <summary>Adds the transform that appends a value.</summary>
    public static RouteConfig AddTo(RouteConfig route, string name, string encrypted) =>
        route.WithTransform(values => (values[NameKey], values[ValueKey]) = (name, encrypted));

    /// <inheritdoc/>
    public bool Validate(TransformRouteValidationContext context, IReadOnlyDictionary<string, string> transformValues) =>
        transformValues.ContainsKey(NameKey);

    /// <inheritdoc/>
    public bool Build(TransformBuilderContext context, IReadOnlyDictionary<string, string> transformValues)
    {
        if (!transformValues.TryGetValue(NameKey, out var name))
        {
            return false;
        }

        context.AddRequestTransform(request =>
        {
            if (files?.Secrets.Find(transformValues[ValueKey], SecretKeys.Configuration)?.Trim() is { } value && !value.Any(char.IsControl))
            {
                RequestTransform.AddHeader(request, name, value);
            }
            else
            {
                // YARP does not forward a request whose status is set.
                ErrorResponse.Set(
                    request.HttpContext, StatusCodes.Status503ServiceUnavailable, ProxyError.Configuration,
                    "A request header of the route cannot be decrypted. Check the proxy's --secret-key-file.");
            }

            return ValueTask.CompletedTask;
        });
        return true;
    }
}
