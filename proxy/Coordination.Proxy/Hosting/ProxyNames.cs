namespace Coordination.Proxy;

/// <summary>The names that all proxies have in errors, metrics and logs.</summary>
internal static class ProxyNames
{
    public const string Program = "coordination-proxy";
    public const string Meter = "Coordination.Proxy";

    /// <summary>The log category with a line for each request and connection.</summary>
    public const string AccessLog = "Coordination.Proxy.AccessLog";
}
