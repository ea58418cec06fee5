using System.Net;
using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>An instance, with the way to call it. Immutable.</summary>
internal sealed class CallTarget
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly string _prefix;
    private readonly bool _isHttp2;

    /// <param name="instance">The instance, with the port to call and its effective weight.</param>
    /// <param name="scheme">The scheme of that port.</param>
    /// <param name="isMainEndpoint">Whether the URL names no port, so that the path base and the HTTP version apply.</param>
    /// <param name="state">Its observations.</param>
    public CallTarget(ServiceInstance instance, string scheme, bool isMainEndpoint, InstanceState state)
    {
        var url = new UriBuilder(scheme, instance.Address, instance.Port > 0 ? instance.Port : -1).Uri;
        (Instance, State, Address, Hash) = (instance, state, HostPort.Of(url), StableHash.Of(instance.Id));
        _prefix = url.GetLeftPart(UriPartial.Authority) + (isMainEndpoint ? InstanceSettings.FindPathBase(instance) : null);
        _isHttp2 = isMainEndpoint && InstanceSettings.IsHttp2(instance);
    }

    public ServiceInstance Instance { get; }

    public InstanceState State { get; }

    public HostPort Address { get; }

    public ulong Hash { get; }

    /// <summary>Addresses a request to the instance.</summary>
    public void Direct(HttpRequestMessage request, Uri unresolved)
    {
        // A URL without canonicalization breaks redirects and UriBuilder, so it is used only if the caller's URL was one.
        var url = new Uri(_prefix + unresolved.PathAndQuery);
        request.RequestUri = url.PathAndQuery.EndsWith(unresolved.PathAndQuery, StringComparison.Ordinal)
            ? url
            : new Uri(_prefix + unresolved.PathAndQuery, AsWritten);
        if (_isHttp2 && request.VersionPolicy != HttpVersionPolicy.RequestVersionExact && !request.Headers.NonValidated.Contains("Upgrade"))
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        }
    }
}
