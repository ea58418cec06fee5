namespace Coordination.Proxy;

/// <summary>
/// Closes TCP connections to former leaders and to critical instances, so that their clients connect again. One loop follows the registry;
/// tokens are requested on any thread.
/// </summary>
internal sealed class ConnectionCloser(RegistryView view, ServiceLeaders leaders) : BackgroundService
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Watched, CancellationTokenSource> _watched = [];

    /// <summary>Returns a token that is cancelled when the connections to an instance must be closed.</summary>
    /// <param name="service">The service.</param>
    /// <param name="id">The instance.</param>
    /// <param name="untilNextLeader">Whether they end when another instance leads. Until then, they can finish their work.</param>
    /// <param name="untilCritical">Whether they end when the instance becomes critical.</param>
    public CancellationToken GetToken(string service, string id, bool untilNextLeader, bool untilCritical)
    {
        if (!untilNextLeader && !untilCritical)
        {
            return CancellationToken.None;
        }

        var watched = new Watched(service, id, untilNextLeader, untilCritical);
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
            var next = view.Updated.Next;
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
                else if (!watched.UntilNextLeader && leaders.FindInstance(watched.Service, watched.Id) is null)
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
        || (watched.UntilCritical && leaders.FindInstance(watched.Service, watched.Id) is { Health: InstanceHealth.Critical });

    private sealed record Watched(string Service, string Id, bool UntilNextLeader, bool UntilCritical);
}
