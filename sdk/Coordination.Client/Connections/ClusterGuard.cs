namespace Coordination.Client;

/// <summary>
/// Names the cluster of a <see cref="ClusterPin"/> in each request to an endpoint. A member of another cluster refuses the request before
/// it processes it, and callers see an endpoint that cannot be reached.
/// </summary>
internal sealed class ClusterGuard(ClusterPin pin, Uri address, Action<Uri>? onPinned, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>The header with the expected cluster in a request, and with the member's cluster in its response.</summary>
    public const string Header = "coordination-cluster";

    /// <summary>The header of a response with the time of the cluster's last restore, in milliseconds since 1970.</summary>
    public const string RestoredHeader = "coordination-restored";

    /// <summary>The value of a request that every cluster may serve.</summary>
    public const string Any = "any";

    /// <summary>The end of the value in the response of a member without a leader.</summary>
    public const string NoLeader = ";no-leader";

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        request.Headers.NonValidated.Contains(Header)
            ? base.SendAsync(request, cancellationToken)
            : SendPinnedAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendPinnedAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var expected = pin.Id;
        request.Headers.TryAddWithoutValidation(Header, expected ?? Any);
        HttpResponseMessage response;
        string? named = null, cluster = null;
        var restored = 0UL;
        try
        {
            response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            named = response.Headers.NonValidated.TryGetValues(Header, out var values) ? values.ToString() : null;
            cluster = named?.Replace(NoLeader, "", StringComparison.Ordinal);
            _ = response.Headers.NonValidated.TryGetValues(RestoredHeader, out var time) && ulong.TryParse(time.ToString(), out restored);
        }
        finally
        {
            if (pin.Observe(address, cluster, hasLeader: cluster is not null && cluster == named, restored))
            {
                onPinned?.Invoke(address);
            }
        }

        if (cluster is null || (expected ?? pin.Id) is not { } own || own == cluster)
        {
            return response;
        }

        // A request that was sent before the cluster was known may have been processed.
        response.Dispose();
        throw new HttpRequestException(
            expected is null ? HttpRequestError.Unknown : HttpRequestError.ConnectionError,
            $"The server belongs to cluster {cluster}, but this client uses cluster {own}. List the endpoints of one cluster only. "
            + "After a restore, stop all old members. After undoing one, restart this client.");
    }
}
