using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Provides the leader for each attempt of one request or connection, and waits for it during a change.</summary>
/// <param name="leaders">The leaders.</param>
/// <param name="cluster">The service.</param>
/// <param name="limit">The time for all waits, from the start of the first one.</param>
internal sealed class LeaderSearch(ServiceLeaders leaders, ClusterState cluster, TimeSpan limit)
{
    /// <summary>The pause before a leader that has failed is tried again; it doubles each time. A new leader is tried at once.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private FencingToken? _last;
    private long? _waitsSince;
    private int _waits;

    /// <summary>Returns the leader for the next attempt, after the previous one has failed; null if there is none in time.</summary>
    public async ValueTask<LeaderDestination?> NextAsync(CancellationToken cancellationToken)
    {
        var leader = leaders.FindDestination(cluster);
        if (leader is null || leader.Value.Token == _last)
        {
            var left = limit - leaders.Time.GetElapsedTime(_waitsSince ??= leaders.Time.GetTimestamp());
            var pause = Backoff.Spread(Backoff.GetLimit(Pause, PauseMax, _waits++));
            leader = left > TimeSpan.Zero ? await leaders.WaitAsync(cluster, _last, pause, left, cancellationToken) : null;
        }

        _last = leader?.Token;
        return leader;
    }
}
