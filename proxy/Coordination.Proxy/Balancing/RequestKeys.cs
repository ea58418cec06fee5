namespace Coordination.Proxy;

/// <summary>Finds the part of a request that load balancing hashes, or that a rate limit counts.</summary>
internal static class RequestKeys
{
    /// <summary>Returns the text that load balancing hashes; null for another algorithm, or a request without the key.</summary>
    public static string? FindHashKey(this ServicePolicy policy, HttpContext context) =>
        policy.Balancing == BalancingAlgorithm.Hash ? policy.Hash?.Of(context) : null;

    /// <summary>Returns the key of a request; null if it has none.</summary>
    public static string? Of(this HashKey key, HttpContext context) => key.Source switch
    {
        HashSource.Header => context.Request.Headers[key.Name] is { Count: > 0 } values ? values.ToString() : null,
        HashSource.Cookie => context.Request.Cookies[key.Name],
        HashSource.Path => context.Request.Path.Value,
        _ => ClientAddress.Find(context)?.ToString(),
    };
}
