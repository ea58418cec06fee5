using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// The primary handler has followed a redirect, and could not connect. The exception has no error code, because the instance has processed
/// the request, which therefore must not count as unsent.
/// </summary>
internal sealed class UnresolvedRedirectException(Uri target, HttpRequestException cause) : HttpRequestException(cause.Message, cause)
{
    public Uri Target => target;

    /// <summary>Gets a value that indicates whether DNS does not know the name.</summary>
    public bool MayBeService { get; } = cause.HttpRequestError == HttpRequestError.NameResolutionError;
}
