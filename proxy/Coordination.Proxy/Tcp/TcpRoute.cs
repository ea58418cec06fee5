using System.Net;

namespace Coordination.Proxy;

/// <summary>A port whose TCP connections are forwarded to the instances of a service.</summary>
/// <param name="Listen">The address to listen on; port 0 for any free port.</param>
/// <param name="Service">
/// The name of the service. <c>/role=leader</c>, <c>/role=follower</c>, <c>/role=any</c> and <c>/port=NAME</c> can follow.
/// </param>
public sealed record TcpRoute(IPEndPoint Listen, string Service);
