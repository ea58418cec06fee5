using System.Collections.Concurrent;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>The clients of all authentication services. Routes share them, and they outlast changes of the document. Any thread.</summary>
internal sealed class AuthenticationServices(
    AuthenticationInstances instances, IForwarderHttpClientFactory clients, TimeProvider time, ILogger<AuthenticationServices> logger)
{
    private readonly ConcurrentDictionary<string, AuthenticationService> _services = new(StringComparer.OrdinalIgnoreCase);

    public AuthenticationService Get(ForwardEntry forward)
    {
        var url = forward.Url is null ? null : new Uri(forward.Url);
        return _services.GetOrAdd(
            url?.GetLeftPart(UriPartial.Authority) ?? forward.Service!.Trim(),
            name => new AuthenticationService(name, url is null ? null : CreateClient(url), instances, time, logger));
    }

    /// <summary>Creates a client like those for instances. It never shares a connection that has signed in by NTLM or Negotiate.</summary>
    private HttpMessageInvoker CreateClient(Uri url) => clients.CreateClient(new ForwarderHttpClientContext
    {
        ClusterId = url.Authority,
        NewConfig = HttpClientConfig.Empty,
        NewMetadata = ClusterPolicy.Write(new ServicePolicy { TlsName = url.IdnHost }),
    });
}
