using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Wins the election of a shard, runs its work, and resigns when that has ended. Thread-safe.</summary>
internal sealed class ShardWorker(
    CoordinationNamespace store, string name, ShardedServiceSettings settings, Func<Shard, CancellationToken, Task> work, ILogger logger)
{
    private static readonly TimeSpan RefusedDelay = TimeSpan.FromSeconds(1);

    private readonly Value _proposal = UniqueId.Next();
    private readonly ShardErrors _errors = new(store, ElectionName.OfService(name).Full + ShardNames.Errors, TimeProvider.System);

    /// <summary>The kind of the last failure of a campaign. All shards usually fail together, and it is logged once.</summary>
    private string? _logged;

    public string Name => name;

    public ILogger Logger => logger;

    public ShardKeys Keys { get; } = new(ElectionName.OfService(name).Full);

    /// <summary>Returns when it is cancelled, or the shard is lost or refused. Never throws.</summary>
    public async Task RunAsync(LeaseSession session, int index, CancellationToken cancellationToken)
    {
        try
        {
            var leadership = await new Election(store, Keys.ElectionOf(index)).CampaignInSessionAsync(session, _proposal, cancellationToken)
                .ConfigureAwait(false);
            await using var disposal = leadership.ConfigureAwait(false);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadership.LostToken);
            ShardLog.Owns(logger, index, name, leadership.FencingToken.Value);
            await WorkAsync(new Shard(index, settings.Shards, leadership), end.Token).ConfigureAwait(false);
            ShardLog.OwnsNoMore(logger, index, name, leadership.FencingToken.Value);
        }
        catch (Exception failure)
        {
            // The other shards continue, and the replica claims this one again.
            var kind = (failure as CoordinationException)?.Error.ToString() ?? failure.Message;
            if (failure is not (OperationCanceledException or LockLostException) && Interlocked.Exchange(ref _logged, kind) != kind)
            {
                ShardLog.CannotClaim(logger, index, name, failure.Message);
            }

            await Task.Delay(Backoff.Spread(RefusedDelay), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Failed work starts again in this process. If it gave up the shard, an outage of a database would move all shards every second.
    /// </summary>
    private async Task WorkAsync(Shard shard, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var result = await OwnedWork.RunAsync(
                $"shard {shard.Index} of {name}", token => work(shard, token), logger, TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
            if (result.Failure is { } failure)
            {
                ShardLog.Failed(logger, shard.Index, name, failure);
                _ = result.IsInterrupted ? null : _errors.RecordAsync(shard.Index, failure);
            }

            await Task.Delay(result.Failure is null ? Timeout.InfiniteTimeSpan : settings.RetryDelay, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }
    }
}
