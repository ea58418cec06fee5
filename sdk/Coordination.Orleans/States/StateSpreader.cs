using System.Globalization;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Introduces shards for the states of a store that runs inside the silos, and creates a partition for each shard. It runs in the
/// background of every silo until both are done. Each step is idempotent.
/// <list type="number">
/// <item>The silo announces, in a key with a lease, that it knows shards. The key has the name of its member of the store.</item>
/// <item>When all members have done so, no process of an earlier release is left. Then the number of shards is recorded.</item>
/// <item>When the store has its voters, the partitions are created. They take over the keys that the shards already have.</item>
/// </list>
/// </summary>
/// <param name="store">The states.</param>
/// <param name="shards">The number of shards, unless the store has recorded another one.</param>
/// <param name="votersMin">The number of voters that the partitions wait for. They keep their number of replicas.</param>
/// <param name="memberName">The name of this process as a member of the store.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class StateSpreader(
    ProviderStore store, int shards, int votersMin, string memberName, ILogger<StateSpreader> logger)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private const int ReplicasMin = 3;
    private const int ReplicasMax = 5;

    private static readonly TimeSpan AnnouncementTimeToLive = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    /// <summary>The time that a silo delays its start for the first attempt, so that its first states can already use shards.</summary>
    private static readonly TimeSpan StartDelayMax = TimeSpan.FromSeconds(2);

    private readonly StateKeys _keys = new(store.Prefix);
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _attempted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;

    // Used only by the loop.
    private LeaseSession? _announcement;
    private string? _loggedReason;

    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(StateSpreader), ServiceLifecycleStage.ApplicationServices,
        onStart: async starting =>
        {
            _running = Task.Run(() => RunAsync(_stopping.Token), starting);
            await _attempted.Task.WaitAsync(StartDelayMax, starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        },
        onStop: async stopping =>
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
            await _running.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });

    public void Dispose() => _stopping.Cancel();

    [LoggerMessage(EventId = 72, Level = LogLevel.Information, Message = "new states of grains are now spread over {Shards} shards")]
    private static partial void LogSpread(ILogger logger, int shards);

    [LoggerMessage(EventId = 73, Level = LogLevel.Information, Message = "states of grains are not spread over partitions yet: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);

    private async Task RunAsync(CancellationToken stopping)
    {
        var backoff = new Backoff(PauseMin, PauseMax, TimeProvider.System);
        try
        {
            while (await AttemptAsync(stopping).ConfigureAwait(false) is { } reason)
            {
                _attempted.TrySetResult();
                if (reason != _loggedReason)
                {
                    LogWaiting(logger, _loggedReason = reason);
                }

                await backoff.WaitAsync(stopping).ConfigureAwait(false);
            }
        }
        finally
        {
            _attempted.TrySetResult();
            await WithdrawAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Takes the steps that are possible. Returns the reason why the next one must wait; null if all are done.</summary>
    private async Task<string?> AttemptAsync(CancellationToken stopping)
    {
        try
        {
            var recorded = await _keys.ReadShardCountAsync(store.KeyValues, stopping).ConfigureAwait(false);
            if (recorded == 0)
            {
                if (await RecordShardsAsync(stopping).ConfigureAwait(false) is { } reason)
                {
                    return reason;
                }

                recorded = shards;
            }

            _attempted.TrySetResult();
            await WithdrawAsync().ConfigureAwait(false);
            return await CreatePartitionsAsync(recorded, stopping).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is CoordinationException or OrleansException)
        {
            // Also when another silo creates a partition at the same time.
            return failure.Message;
        }
    }

    private async Task<string?> RecordShardsAsync(CancellationToken stopping)
    {
        await AnnounceAsync(stopping).ConfigureAwait(false);
        var members = await store.Client.ListMembersAsync(stopping).ConfigureAwait(false);
        var allKnowShards = store.KeyValues.When([.. members.Select(member => Condition.Exists(_keys.AnnouncementOf(member.Name)))]);
        if (!(await allKnowShards.CommitAsync(stopping).ConfigureAwait(false)).Succeeded)
        {
            return "a member of the store is not running, or runs an earlier release";
        }

        var partitions = await store.Client.Partitions.ListPrefixesAsync(stopping).ConfigureAwait(false);
        if (partitions.Any(prefix => prefix.StartsWith(_keys.Prefix) && prefix != _keys.Prefix && !prefix.StartsWith(_keys.Reserved)))
        {
            return $"the keys below {_keys.Prefix} were divided into partitions by hand";
        }

        var recording = allKnowShards.When(Condition.Missing(_keys.ShardCount))
            .Then(Operation.Put(_keys.ShardCount, shards.ToString(CultureInfo.InvariantCulture)));
        if (!(await recording.CommitAsync(stopping).ConfigureAwait(false)).Succeeded)
        {
            return "another silo has recorded the number of shards, or has stopped";
        }

        LogSpread(logger, shards);
        return null;
    }

    private async Task AnnounceAsync(CancellationToken stopping)
    {
        if (_announcement is null or { IsLost: true })
        {
            await WithdrawAsync().ConfigureAwait(false);
            _announcement = await store.Client.Leases.OpenSessionAsync(AnnouncementTimeToLive, stopping).ConfigureAwait(false);
        }

        var key = _keys.AnnouncementOf(memberName);
        if ((await store.KeyValues.GetAsync(key, cancellationToken: stopping).ConfigureAwait(false)).KeyValue?.Lease != _announcement.Id)
        {
            await store.KeyValues.PutAsync(key, default, new PutOptions { Lease = _announcement.Id }, stopping).ConfigureAwait(false);
        }
    }

    private async Task WithdrawAsync()
    {
        if (_announcement is { } session)
        {
            _announcement = null;
            await session.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<string?> CreatePartitionsAsync(int count, CancellationToken stopping)
    {
        var members = await store.Client.ListMembersAsync(stopping).ConfigureAwait(false);
        var voters = members.Count(static member => !member.IsLearner);
        if (voters < votersMin)
        {
            return $"the store has fewer than {votersMin} voters";
        }

        var replicas = voters < ReplicasMax ? ReplicasMin : ReplicasMax;
        var existing = await store.Client.Partitions.ListPrefixesAsync(stopping).ConfigureAwait(false);
        foreach (var prefix in Enumerable.Range(0, count).Select(shard => new Key(_keys.PrefixOf(shard))).Except(existing))
        {
            await store.Client.Partitions.CreateAsync(prefix, replicas, stopping).ConfigureAwait(false);
        }

        return null;
    }
}
