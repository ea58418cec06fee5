namespace Coordination.Proxy;

/// <summary>
/// Fails requests to suspect addresses like refused connections. It is part of the service's HTTP client, so it also covers leaders,
/// sessions, hedges, mirrors, forward authentication, and the last resort when all instances are ejected. Any thread.
/// </summary>
internal sealed class SuspectGate(HttpMessageHandler connections, AddressGuards guards, string service) : DelegatingHandler(connections)
{
    private static readonly HttpRequestOptionsKey<bool> IsProbe = new("Coordination.IsProbe");

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        guards.HasSuspects && !request.Options.TryGetValue(IsProbe, out _)
            ? CheckAndSendAsync(request, cancellationToken)
            : base.SendAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> CheckAndSendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        await guards.CheckAsync(service, request.RequestUri!, cancellationToken) is { } refusal
            ? throw refusal
            : await base.SendAsync(request, cancellationToken);

    /// <summary>Lets health checks pass, so that a false claim does not make an instance unhealthy.</summary>
    internal sealed class Bypass(HttpMessageInvoker client) : HttpMessageHandler
    {
        /// <inheritdoc/>
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Options.Set(IsProbe, true);
            return client.SendAsync(request, cancellationToken);
        }
    }
}
