namespace Coordination.Proxy;

/// <summary>The HTTP version for a service's instances.</summary>
internal enum UpstreamProtocol
{
    /// <summary>HTTP/1.1.</summary>
    Http1 = 0,

    /// <summary>HTTP/2 with prior knowledge, which gRPC needs.</summary>
    Http2 = 1,
}
