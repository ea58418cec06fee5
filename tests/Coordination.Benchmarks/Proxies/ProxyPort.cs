using System.Net;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>The port at which a proxy serves its clients.</summary>
/// <param name="Certificate">The certificate for TLS; null without TLS.</param>
/// <param name="IsGrpc">Whether clients and instances speak HTTP/2.</param>
internal sealed record ProxyPort(TestCertificate? Certificate, bool IsGrpc)
{
    public IPEndPoint Address { get; } = new(IPAddress.Loopback, ReservedPorts.Next());

    /// <summary>Gets the URL of the admin port, which only the discovery proxy and YARP open.</summary>
    public string AdminUrl { get; } = $"http://127.0.0.1:{ReservedPorts.Next()}";

    public Uri Url => new($"{(Certificate is null ? "http" : "https")}://{Address}");
}
