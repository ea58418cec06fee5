namespace Coordination.Proxy;

/// <summary>
/// Keeps NTLM and Negotiate off the shared connections of a service. It examines requests as they are sent, so it also covers mirrored
/// copies and headers that a transform has set. Any thread.
/// </summary>
/// <param name="shared">The shared connections.</param>
/// <param name="createPrivate">Creates a handler with the same settings and a single connection.</param>
internal sealed class SignInHandler(HttpMessageHandler shared, Func<HttpMessageHandler> createPrivate) : DelegatingHandler(shared)
{
    public HttpMessageInvoker CreatePrivateClient() => new(createPrivate());

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SignIn.Find(request) is { } signIn ? signIn.GetClient(this).SendAsync(request, cancellationToken)
        : SignInSchemes.HasToken(request.Headers) ? SendAloneAsync(request, cancellationToken)
        : base.SendAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendAloneAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A disposed client closes its connection when the response has ended.
        using var client = CreatePrivateClient();
        return await client.SendAsync(request, cancellationToken);
    }
}
