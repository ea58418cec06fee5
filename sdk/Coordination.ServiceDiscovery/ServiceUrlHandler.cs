using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>Records a request's URL before .NET's service discovery replaces it, and explains a name that nothing resolves.</summary>
internal sealed class ServiceUrlHandler(RegistryEndpointProviderFactory registry) : DelegatingHandler
{
    public static readonly HttpRequestOptionsKey<Uri?> Unresolved = new("Coordination.ServiceDiscovery.Unresolved");

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Options.Set(Unresolved, request.RequestUri);
        try
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException failure) when (
            failure.HttpRequestError == HttpRequestError.NameResolutionError && registry.FindMissing(request.RequestUri!) is { } missing)
        {
            throw new HttpRequestException(HttpRequestError.NameResolutionError, $"{missing} {failure.Message}", failure);
        }
    }
}
