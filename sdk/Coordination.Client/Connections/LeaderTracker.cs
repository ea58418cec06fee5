using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Finds the endpoints of the partitions' leaders. It asks all endpoints in the background, and only when a request needs a leader, so that
/// requests do not wait and idle clients send nothing. Thread-safe.
/// </summary>
internal sealed class LeaderTracker : IAsyncDisposable
{
    /// <summary>The factor by which the interval is shorter while no leader is known.</summary>
    private const int SearchFactor = 5;

    private readonly Lock _lock = new();
    private readonly EndpointPool _endpoints;
    private readonly Authenticator _authenticator;
    private readonly TimeSpan _interval;
    private readonly Refresher _refresher;
    private readonly Telemetry? _telemetry;
    private volatile RouteTable _routes = RouteTable.Unknown;
    private Endpoint? _logged;

    public LeaderTracker(
        EndpointPool endpoints, Authenticator authenticator, CoordinationClientOptions options, Telemetry? telemetry)
    {
        _telemetry = telemetry;
        _endpoints = endpoints;
        _authenticator = authenticator;
        _interval = options.LeaderRefreshInterval;
        _refresher = new Refresher(RefreshAsync, options.AttemptTimeout, options.TimeProvider);
    }

    /// <summary>Gets the last known routes, without asking for newer ones.</summary>
    public RouteTable Routes => _routes;

    /// <summary>Returns the last known endpoint that leads the partition of a key, or null.</summary>
    public Endpoint? Find(Key key = default)
    {
        var leader = _routes.Find(key).Leader;
        _ = _refresher.RunIfOlderAsync(leader is null ? _interval / SearchFactor : _interval);
        return leader;
    }

    /// <summary>Forgets an endpoint that failed: it most likely no longer leads.</summary>
    public void Forget(Endpoint endpoint)
    {
        lock (_lock)
        {
            _routes = _routes.Without(endpoint);
        }
    }

    public ValueTask DisposeAsync() => _refresher.DisposeAsync();

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var all = _endpoints.All;
        var answers = await Task.WhenAll(all.Select(endpoint => AskAsync(endpoint, cancellationToken))).ConfigureAwait(false);
        var routes = RouteTable.Of(answers.SelectMany((answer, i) => answer.Select(route => (all[i], route))));
        var found = routes.Find(default).Leader;
        bool hasChanged;
        lock (_lock)
        {
            _routes = routes;

            // After an outage the same leader is not logged again.
            hasChanged = found is not null && !ReferenceEquals(found, _logged);
            _logged = found ?? _logged;
        }

        if (found is not null && hasChanged)
        {
            _telemetry?.LeaderChanged(found.Address);
        }
    }

    private async Task<IEnumerable<V1.PartitionRoute>> AskAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            var headers = await _authenticator.HeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
            var call = new CallOptions(headers.Any, cancellationToken: cancellationToken);
            try
            {
                return (await new V1.Partitions.PartitionsClient(endpoint.Calls).ListRoutesAsync(new(), call).ConfigureAwait(false)).Routes;
            }
            catch (RpcException unknown) when (unknown.StatusCode == StatusCode.Unimplemented)
            {
                // etcd and earlier releases only name the leader of the default partition.
                var status = await endpoint.Maintenance.StatusAsync(new(), call).ConfigureAwait(false);
                return status.Leader == status.Header.MemberId ? [new V1.PartitionRoute { LeaderTerm = status.RaftTerm }] : [];
            }
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            return [];
        }
    }
}
