using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Closes TCP connections to former leaders and to critical instances, so that their clients connect again, and those to ports that have
/// become protected. One loop follows the registry and the plan; tokens are requested on any thread.
/// </summary>
internal sealed class ConnectionCloser(RegistryView view, ServiceLeaders leaders, AppliedConfig applied, IProxyStateLookup state)
    : BackgroundService
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Watched, CancellationTokenSource> _watched = [];

    /// <summary>Returns a token that is cancelled when the connections to an instance must be closed.</summary>
    /// <param name="service">The service.</param>
    /// <param name="destination">The instance.</param>
    /// <param name="url">Its port.</param>
    /// <param name="untilNextLeader">Whether they end when another instance leads. Until then, they can finish their work.</param>
    /// <param name="untilCritical">Whether they end when the instance becomes critical.</param>
    public CancellationToken GetToken(string service, DestinationState destination, string url, bool untilNextLeader, bool untilCritical)
    {
        var watched = new Watched(service, destination, url, untilNextLeader, untilCritical);
        lock (_lock)
        {
            // The loop may have seen the change already.
            if (IsOver(watched))
            {
                return new CancellationToken(canceled: true);
            }

            if (!_watched.TryGetValue(watched, out var source))
            {
                _watched[watched] = source = new CancellationTokenSource();
            }

            return source.Token;
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var next = (Task)Task.WhenAny(view.Updated.Next, applied.Changed.Next);
            await Task.WhenAll(TakeEnded().Select(static source => source.CancelAsync()));
            await next.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private List<CancellationTokenSource> TakeEnded()
    {
        List<CancellationTokenSource> ended = [];
        lock (_lock)
        {
            foreach (var (watched, source) in _watched)
            {
                if (IsOver(watched))
                {
                    ended.Add(source);
                    _watched.Remove(watched);
                }
                else if (!watched.UntilNextLeader && leaders.FindInstance(watched.Service, watched.Id) is null
                    && FindCluster(watched)?.Destinations.ContainsKey(watched.Id) != true)
                {
                    // An instance that has deregistered finishes its connections itself.
                    _watched.Remove(watched);
                }
            }
        }

        return ended;
    }

    private bool IsOver(Watched watched) =>
        (watched.UntilNextLeader && leaders.Find(watched.Service) is { } leader && leader.Id != watched.Id)
        || (watched.UntilCritical && leaders.FindInstance(watched.Service, watched.Id) is { Health: InstanceHealth.Critical })
        || (FindCluster(watched) is { } cluster
            && ProtectedPorts.Contains(ClusterPolicy.Of(cluster.Model.Config), watched.Destination, watched.Url));

    private ClusterState? FindCluster(Watched watched) => state.TryGetCluster(watched.Service, out var cluster) ? cluster : null;

    private sealed record Watched(string Service, DestinationState Destination, string Url, bool UntilNextLeader, bool UntilCritical)
    {
        public string Id => Destination.DestinationId;
    }
}
