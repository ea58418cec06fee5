using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>
/// Elects one leader at a time. The election <c>report</c> is the same in hosts, the HTTP API and <c>coordctl run</c>, and is
/// <c>elections/report</c> for <c>etcdctl</c>, <c>coordctl elect</c> and <see cref="Election"/>. In a host, lead with
/// <c>AddLeaderService</c>, which also stops the work and campaigns again. Thread-safe.
/// </summary>
public interface ICoordinationElections
{
    /// <summary>Waits until this process is the leader. The wait survives broken connections and failures of servers.</summary>
    /// <param name="name">The name of the election, without <c>elections/</c>.</param>
    /// <param name="proposal">The value that observers see while this process leads, for example its address.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the campaign and leaves the queue.</param>
    /// <returns>The leadership. Dispose it to resign.</returns>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<ILeadership> CampaignAsync(
        string name, Value proposal, ElectionOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the leader; null if there is none.</summary>
    /// <param name="name">The name of the election, without <c>elections/</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    Task<Leader?> FindLeaderAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Streams the current leader (null if there is none), then every change. Waits while no server responds.</summary>
    /// <param name="name">The name of the election, without <c>elections/</c>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    IAsyncEnumerable<Leader?> WatchAsync(string name, CancellationToken cancellationToken = default);
}
