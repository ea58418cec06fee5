using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Keeps this process among the replicas of a sharded service. After a loss, it joins again with a new session.</summary>
internal sealed class ShardedService(
    CoordinationNamespace store, string name, ShardedServiceSettings settings, Func<Shard, CancellationToken, Task> work, ILogger logger)
    : BackgroundService
{
    private readonly ShardWorker _worker = new(store, name, settings, work, logger);
    private readonly RetryLoop _retries = new($"join the replicas of {name}", advice: "", logger, TimeProvider.System);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, store.Scope.Ending);
        await _retries.RunAsync(JoinAsync, stop.Token).ConfigureAwait(false);
    }

    private async Task JoinAsync(CancellationToken stopping)
    {
        var session = await store.Leases.OpenSessionAsync(settings.TimeToLive, stopping).ConfigureAwait(false);
        await using var disposal = session.ConfigureAwait(false);
        await new ShardReplica(_worker, store, session, settings).RunAsync(_retries.Reset, stopping).ConfigureAwait(false);
    }
}
