using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Repeats requests to instances that accept no connection, such as killed ones, which stay registered until their lease ends. Nothing was
/// sent to them, so this is safe for all requests. The handler calls .NET's handler for service discovery, which then selects another
/// instance, and that calls an <see cref="AddressHandler"/>.
/// </summary>
internal sealed class FailoverHandler(RegistryEndpointProviderFactory registry) : DelegatingHandler
{
    private const int AttemptsMax = 10;

    private static readonly HttpRequestOptionsKey<Uri> Address = new("Coordination.ServiceDiscovery.Address");
    private static readonly HttpRequestOptionsKey<Uri?> Unresolved = new("Coordination.ServiceDiscovery.Unresolved");

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Options.Set(Unresolved, request.RequestUri);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (
                IsUnsent(failure)
                && attempt < AttemptsMax
                && request.Options.TryGetValue(Address, out var address)
                && registry.TryAvoid(request.RequestUri!, address))
            {
                // The next attempt uses another instance.
            }
            catch (HttpRequestException failure) when (
                failure.HttpRequestError == HttpRequestError.NameResolutionError
                && registry.FindMissing(request.RequestUri!) is { } missing)
            {
                throw new HttpRequestException(HttpRequestError.NameResolutionError, $"{missing} {failure.Message}", failure);
            }
        }
    }

    /// <summary>Only its message distinguishes the <see cref="SocketsHttpHandler.ConnectTimeout"/> from other timeouts.</summary>
    private static bool IsUnsent(Exception failure) =>
        failure is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
        || (failure is OperationCanceledException { InnerException: TimeoutException timeout }
            && timeout.Message.Contains(nameof(SocketsHttpHandler.ConnectTimeout), StringComparison.Ordinal));

    /// <summary>Records the address that a request is sent to, and prevents unsafe repeats if it is that of a service.</summary>
    internal sealed class AddressHandler : DelegatingHandler
    {
        /// <inheritdoc/>
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Options.Set(Address, request.RequestUri!);
            if (request.Options.TryGetValue(Unresolved, out var url) && url?.Authority != request.RequestUri!.Authority)
            {
                HttpRepeats.Prevent(request);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
