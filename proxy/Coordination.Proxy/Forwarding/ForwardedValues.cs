using Microsoft.Extensions.Primitives;

namespace Coordination.Proxy;

/// <summary>The values of the four <c>X-Forwarded-</c> headers; empty for missing ones.</summary>
internal readonly record struct ForwardedValues(StringValues For, StringValues Proto, StringValues Host, StringValues Prefix)
{
    /// <summary>Returns a copy with other values for one of the headers.</summary>
    public ForwardedValues With(string name, StringValues values) =>
        name.Equals(ForwardedTransform.For, StringComparison.OrdinalIgnoreCase) ? this with { For = values }
        : name.Equals(ForwardedTransform.Proto, StringComparison.OrdinalIgnoreCase) ? this with { Proto = values }
        : name.Equals(ForwardedTransform.Host, StringComparison.OrdinalIgnoreCase) ? this with { Host = values }
        : this with { Prefix = values };
}
