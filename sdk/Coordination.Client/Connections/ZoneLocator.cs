using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Finds the endpoints in the client's zone that can serve, and tells the pool to prefer them. It searches in the background, and only when
/// the client is used. So no call waits for a member of that zone to come back. Thread-safe.
/// </summary>
internal sealed class ZoneLocator : IAsyncDisposable
{
    /// <summary>The time between searches. It doubles while nothing changes, because a zone can have no members at all.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    /// <summary>How long a new stream waits for a search. It stays at its endpoint until it breaks.</summary>
    private static readonly TimeSpan StreamWaitMax = TimeSpan.FromSeconds(1);

    private readonly EndpointPool _endpoints;
    private readonly Authenticator _authenticator;
    private readonly string _zone;
    private readonly TimeProvider _time;
    private readonly Refresher _searches;
    private volatile int _searchesInVain;

    public ZoneLocator(EndpointPool endpoints, Authenticator authenticator, string zone, CoordinationClientOptions options)
    {
        (_endpoints, _authenticator, _zone, _time) = (endpoints, authenticator, zone, options.TimeProvider);
        _searches = new Refresher(SearchAsync, options.AttemptTimeout, _time);
    }

    /// <summary>Starts a search if one is due, and returns the latest search.</summary>
    public Task SearchIfDueAsync() => _endpoints.All.Count == 1
        ? Task.CompletedTask
        : _searches.RunIfOlderAsync(_endpoints.HasNear ? PauseMax : Backoff.GetLimit(PauseMin, PauseMax, _searchesInVain));

    /// <summary>Waits briefly for a search, unless an endpoint of the zone is known.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        var search = SearchIfDueAsync();
        if (!_endpoints.HasNear)
        {
            await search.WaitAsync(StreamWaitMax, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public ValueTask DisposeAsync() => _searches.DisposeAsync();

    private static bool HasUrl(Etcd.Member member, Endpoint endpoint) =>
        member.ClientURLs.Any(url => Uri.TryCreate(url, UriKind.Absolute, out var address) && address == endpoint.Address);

    /// <summary>One member's list rules out the endpoints of other zones, which saves a connection to each of them.</summary>
    private async Task SearchAsync(CancellationToken cancellationToken)
    {
        var first = _endpoints.Choose();
        var members = await AskAsync(first, cancellationToken).ConfigureAwait(false) ?? [];
        if (members.Count == 0 || members.Any(member => member.Zone == _zone))
        {
            await Task.WhenAll(_endpoints.All
                .Where(endpoint => endpoint != first && !members.Any(member => member.Zone != _zone && HasUrl(member, endpoint)))
                .Select(endpoint => AskAsync(endpoint, cancellationToken))).ConfigureAwait(false);
        }

        _searchesInVain = _endpoints.HasNear ? 0 : _searchesInVain + 1;
    }

    /// <summary>Records whether an endpoint is in the zone and has a leader. Returns its list of members, or null.</summary>
    private async Task<IReadOnlyList<Etcd.Member>?> AskAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            var headers = await _authenticator.HeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
            var list = await endpoint.Cluster.MemberListAsync(new(), headers.LeaderRequired, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            _endpoints.SetNear(endpoint, list.Members.Any(member => member.ID == list.Header.MemberId && member.Zone == _zone));
            return list.Members;
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            _endpoints.SetNear(endpoint, isNear: false);
            return null;
        }
    }
}
