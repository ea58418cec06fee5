namespace Coordination.Client;

/// <summary>
/// Names the cluster of a <see cref="ClusterPin"/> in each request to an endpoint. A member of another cluster refuses the request before
/// it processes it, and callers see an endpoint that cannot be reached.
/// </summary>
internal sealed class ClusterGuard(ClusterPin pin, Uri address, Action<Uri>? onPinned, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>The header with the expected cluster in a request, and with the member's cluster in its response.</summary>
    public const string Header = "coordination-cluster";

    /// <summary>The value of a request that every cluster may serve.</summary>
    public const string Any = "any";

    /// <summary>In a response, this follows the cluster's name and precedes the member's id.</summary>
    public const string Member = ";member=";

    /// <summary>The end of the value in the response of a member without a leader.</summary>
    public const string NoLeader = ";no-leader";

    private readonly ClusterCheck _check = new(pin, address, onPinned);

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        !pin.IsOn || request.Headers.NonValidated.Contains(Header)
            ? base.SendAsync(request, cancellationToken)
            : SendPinnedAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendPinnedAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var expected = _check.Expected;
        request.Headers.TryAddWithoutValidation(Header, expected);
        HttpResponseMessage response;
        try
        {
            response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            _check.Observe(expected, named: null);
            throw;
        }

        var named = response.Headers.NonValidated.TryGetValues(Header, out var values) ? values.ToString() : null;
        if (_check.Observe(expected, named) is not { } foreign)
        {
            return response;
        }

        // A request that was sent before the cluster was known may have been processed.
        response.Dispose();
        throw new OtherClusterException(expected == Any ? HttpRequestError.Unknown : HttpRequestError.ConnectionError, foreign);
    }

    /// <summary>A member of another cluster has responded.</summary>
    internal sealed class OtherClusterException(HttpRequestError error, string message) : HttpRequestException(error, message);
}
