using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>The elections of a namespace.</summary>
internal sealed class CoordinationElections(CoordinationNamespace store) : ICoordinationElections
{
    public async Task<ILeadership> CampaignAsync(
        string name, Value proposal, ElectionOptions? options = null, CancellationToken cancellationToken = default)
    {
        var election = ElectionOf(name, options);
        _ = election.WarnOfNamesakeAsync(store.LoggerFactory.CreateLogger<Election>(), cancellationToken);
        return await election.CampaignAsync(proposal, cancellationToken).ConfigureAwait(false);
    }

    public Task<Leader?> FindLeaderAsync(string name, CancellationToken cancellationToken = default) =>
        ElectionOf(name).FindLeaderAsync(cancellationToken);

    public IAsyncEnumerable<Leader?> WatchAsync(string name, CancellationToken cancellationToken = default) =>
        ElectionOf(name).ObserveAsync(cancellationToken);

    private Election ElectionOf(string name, ElectionOptions? options = null) =>
        new(store, ShortNames.Expand(ShortNames.Elections, name), options);
}
