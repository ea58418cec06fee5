namespace Coordination.Proxy;

/// <summary>Applies <see cref="HttpRepeats.Prevent"/> below YARP, whose transforms may not replace the content. Any thread.</summary>
internal sealed class SingleSendHandler(HttpMessageHandler connections) : DelegatingHandler(connections)
{
    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpRepeats.Prevent(request);
        return base.SendAsync(request, cancellationToken);
    }
}
