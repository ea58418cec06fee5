using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Copies a request for another instance.</summary>
internal static class RequestCopy
{
    /// <summary>Copies a request without its body.</summary>
    /// <param name="request">A request to an instance.</param>
    /// <param name="destination">The other instance. The copy has the same path, query and headers.</param>
    /// <param name="port">The name of its port; null for the main one.</param>
    public static HttpRequestMessage Of(HttpRequestMessage request, DestinationState destination, string? port = null)
    {
        // Joined as text: a relative path that begins with two slashes would change the host.
        var address = (DestinationTraits.FindAddress(destination, port) ?? destination.Model.Config.Address).TrimEnd('/');
        var target = request.RequestUri!.PathAndQuery[InstancePathBase.Of(request).Length..];
        var copy = new HttpRequestMessage(request.Method, RequestTarget.At(address, target))
        {
            Version = (port is null ? DestinationTraits.FindHttpVersion(destination) : null) ?? request.Version,
            VersionPolicy = request.VersionPolicy,
        };
        foreach (var (name, values) in request.Headers.NonValidated)
        {
            copy.Headers.TryAddWithoutValidation(name, (IEnumerable<string>)values);
        }

        if (port is null)
        {
            InstancePathBase.Add(copy, destination);
        }

        // The other instance is not the leader.
        LeaderHeader.Set(copy, token: null);
        return copy;
    }
}
