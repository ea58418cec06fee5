using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Puts the path base of an instance before the path of a request.</summary>
internal static class InstancePathBase
{
    private static readonly HttpRequestOptionsKey<string> Added = new("Coordination.PathBase");

    public static void Add(HttpRequestMessage request, DestinationState destination)
    {
        if (DestinationTraits.FindPathBase(destination) is { } pathBase && request.RequestUri is { } url)
        {
            request.RequestUri = RequestTarget.At(destination.Model.Config.Address.TrimEnd('/'), pathBase + url.PathAndQuery);
            request.Options.Set(Added, pathBase);
        }
    }

    /// <summary>Returns the path base that was added to a request; empty for none.</summary>
    public static string Of(HttpRequestMessage request) => request.Options.TryGetValue(Added, out var added) ? added : string.Empty;
}
