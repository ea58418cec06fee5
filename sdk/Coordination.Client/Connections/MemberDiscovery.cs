using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Adds the current members to the endpoints of a client, so that it outlives the machines in its configuration. Members push their list to
/// a session. A client that only watches reads it from time to time. Thread-safe.
/// </summary>
/// <remarks>
/// Discovery begins only when a configured endpoint is the advertised URL of a member. Behind NAT, a tunnel or a balancer, the advertised
/// URLs are unreachable, or lead to another cluster. Servers before 0.4.0 are not asked, because they serve requests for any cluster.
/// </remarks>
internal sealed class MemberDiscovery : IAsyncDisposable
{
    /// <summary>Members allow one change in five seconds, so a client sees a new member before the last old one is gone.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly Metadata.Entry AnyCluster = new(ClusterGuard.Header, ClusterGuard.Any);

    private readonly Lock _lock = new();
    private readonly Connections _connections;
    private readonly Refresher _refresher;
    private ITimer? _timer;
    private int _watches;

    /// <summary>The endpoint that was found among the members. Discovered ones must be reachable in the same way.</summary>
    private Uri? _model;

    public MemberDiscovery(Connections connections)
    {
        _connections = connections;
        _refresher = new Refresher(ReadAsync, connections.Options.AttemptTimeout, TimeProvider.System);
    }

    /// <summary>Makes the members endpoints. Returns the log entry for a change, or null.</summary>
    /// <param name="source">The endpoint that has listed them.</param>
    /// <param name="clusterId">Their cluster.</param>
    /// <param name="members">The members that serve clients.</param>
    public Action? Learn(Uri source, ulong clusterId, IReadOnlyList<SessionMember> members)
    {
        var endpoints = _connections.Endpoints;
        Uri? model;
        lock (_lock)
        {
            model = _model ??= members.SelectMany(ListUrls).FirstOrDefault(endpoints.Seeds.Contains);
        }

        List<Uri> current = [];
        foreach (var member in members)
        {
            var address = ListUrls(member).FirstOrDefault(endpoints.Seeds.Contains)
                ?? ListUrls(member).FirstOrDefault(url => url.Scheme == model?.Scheme && url.IsLoopback == model.IsLoopback);
            if (address is not null)
            {
                current.Add(address);
                endpoints.Pin.Locate(member.Id, address);
            }
        }

        return model is not null && members.Count > 0 && endpoints.SetMembers(current, source, $"{clusterId:x}")
            ? () => _connections.Telemetry.EndpointsChanged([.. current])
            : null;
    }

    /// <summary>Reads the members regularly until the result is disposed.</summary>
    public IDisposable BeginWatch()
    {
        lock (_lock)
        {
            if (_watches++ == 0)
            {
                using var flow = ExecutionContext.IsFlowSuppressed() ? default(AsyncFlowControl?) : ExecutionContext.SuppressFlow();
                _timer = TimeProvider.System.CreateTimer(_ => Refresh(), null, Interval, Interval);
            }
        }

        return new Watch(this);
    }

    /// <summary>Reads the members in the background, unless a session keeps them current.</summary>
    public void Refresh() =>
        _ = _connections.Session.Kind is null or CarrierKind.KeepAlive ? _refresher.RunIfOlderAsync(Interval / 10) : null;

    public ValueTask DisposeAsync() => _refresher.DisposeAsync();

    /// <summary>Paths of sockets and wildcard addresses mean something only on the member's own machine.</summary>
    private static IEnumerable<Uri> ListUrls(SessionMember member) => member.ClientUrls
        .SelectMany(static url => EndpointAddress.Read(url, hasTls: false, errors: []))
        .Where(static address => EndpointAddress.FindSocketFile(address) is null && address.Host is not ("0.0.0.0" or "[::]"));

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var endpoint = _connections.Endpoints.Choose();
        CallHeaders? headers = null;
        try
        {
            headers = await _connections.Authenticator.HeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
            var asked = endpoint.Guard is null ? [.. headers.LeaderRequired, AnyCluster] : headers.LeaderRequired;
            using var call = endpoint.Cluster.MemberListAsync(new(), asked, cancellationToken: cancellationToken);
            var list = await call.ResponseAsync.ConfigureAwait(false);
            if ((await call.ResponseHeadersAsync.ConfigureAwait(false)).Get(ClusterGuard.Header) is not null)
            {
                var members = list.Members.Where(static member => member is { IsLearner: false, ClientURLs.Count: > 0 })
                    .Select(static member => new SessionMember { Id = $"{member.ID:x}", ClientUrls = { member.ClientURLs } });
                _connections.LearnMembers(endpoint.Address, list.Header.ClusterId, [.. members])?.Invoke();
            }
        }
        catch (Exception failure) when (CallFailure.IsBrokenStream(failure))
        {
            // The next interval tries again.
            if (failure is RpcException refusal && CallFailure.IsTokenRejected(refusal.Status))
            {
                _connections.Authenticator.TryForget(headers);
            }
        }
    }

    private sealed class Watch(MemberDiscovery discovery) : IDisposable
    {
        public void Dispose()
        {
            lock (discovery._lock)
            {
                if (--discovery._watches == 0)
                {
                    discovery._timer!.Dispose();
                }
            }
        }
    }
}
