using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>Records a request's URL before .NET's service discovery replaces it, and explains a name that nothing resolves.</summary>
internal sealed class ServiceUrlHandler(RegistryEndpointProviderFactory registry) : DelegatingHandler
{
    public static readonly HttpRequestOptionsKey<Uri?> Unresolved = new("Coordination.ServiceDiscovery.Unresolved");

    private const int RedirectsMax = 10;

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, redirects: 0, cancellationToken);

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, int redirects, CancellationToken cancellationToken)
    {
        request.Options.Set(Unresolved, request.RequestUri);
        try
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (UnresolvedRedirectException redirect) when (redirect.MayBeService && redirects < RedirectsMax)
        {
            // The primary handler has already changed the method and removed the credentials, as the redirect requires.
            (request.RequestUri, request.Headers.Host) = (redirect.Target, null);
            request.Headers.Remove(ServiceLeader.TokenHeader);
            return await SendAsync(request, redirects + 1, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException failure) when (
            failure.HttpRequestError == HttpRequestError.NameResolutionError && registry.FindMissing(request.RequestUri!) is { } missing)
        {
            throw new HttpRequestException(HttpRequestError.NameResolutionError, $"{missing} {failure.Message}", failure);
        }
    }
}
