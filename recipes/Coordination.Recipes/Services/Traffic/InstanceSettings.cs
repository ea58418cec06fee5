namespace Coordination.Recipes;

/// <summary>The metadata that say how to call one instance. They may differ between the instances of a service.</summary>
internal static class InstanceSettings
{
    public const string Scheme = "proxy.scheme";
    public const string Http = "proxy.http";
    public const string PathBase = "proxy.path-base";
    public const string Grpc = "proxy.grpc";
    public const string GrpcPort = "proxy.grpc.port";

    /// <summary>Returns the declared scheme in lower case, which can be invalid.</summary>
    public static string GetScheme(ServiceInstance instance) => Find(instance, Scheme)?.ToLowerInvariant() ?? Uri.UriSchemeHttp;

    /// <summary>Returns whether the main port needs HTTP/2. gRPC does, unless it has its own port.</summary>
    public static bool IsHttp2(ServiceInstance instance) =>
        Find(instance, Http) is { } version ? version is "2" : Find(instance, Grpc) is not null && Find(instance, GrpcPort) is null;

    /// <summary>Returns the prefix of all paths at the main port, such as <c>/shop</c>; empty for none, null if it is invalid.</summary>
    public static string? FindPathBase(ServiceInstance instance) =>
        Find(instance, PathBase)?.Trim('/') is not { Length: > 0 } path ? string.Empty
        : Array.TrueForAll(path.Split('/'), IsSegment) ? $"/{path}"
        : null;

    private static bool IsSegment(string text) =>
        text is not ("" or "." or "..") && text.All(static one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_' or '.' or '~');

    private static string? Find(ServiceInstance instance, string key) => (instance.Metadata.GetValueOrDefault(key)
        ?? instance.Metadata.FirstOrDefault(pair => key.Equals(pair.Key.Trim(), StringComparison.OrdinalIgnoreCase)).Value)?.Trim();
}
